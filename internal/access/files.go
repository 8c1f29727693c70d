package access

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/bus"
)

// newFileAudit begins with the configuration that the node had when it stopped. It must be read before the bus replaces it.
func newFileAudit(o Options) *store.FileAudit {
	known, _ := bus.RememberedIn(o.Data) // The bus logs if it is damaged.
	return store.NewFileAudit(o.Bus, known, time.Now())
}

// auditFiles records the edits of files until ctx ends.
func (g *Guard) auditFiles(ctx context.Context) {
	var again <-chan time.Time
	var at time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-g.changed:
			at = g.o.Now()
		case <-again:
		}
		if again = nil; g.files.Record(ctx, *g.catalog.Load(), at) != nil { // Without a majority, which status shows.
			again = time.After(retryEvery)
		}
	}
}
