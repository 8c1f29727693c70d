package access

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// recall begins with the configuration that the node had when it stopped, so that edits since then count, too.
func (g *Guard) recall() {
	known, _ := bus.RememberedIn(g.o.Data) // The bus logs if it is damaged.
	g.files = store.NewFileAudit(g.o.Bus, known, g.began)
	for _, c := range known {
		g.people = append(g.people, c.Logins.People...)
	}
}

// endRemoved ends the sessions of the people whom a new configuration lacks.
func (g *Guard) endRemoved(next events.Logins) {
	removed := false
	for _, p := range g.people {
		if _, still := next.Person(p.Name); !still {
			g.ledger.remove(p.Name)
			removed = true
		}
	}
	if g.people = next.People; removed {
		g.ledger.save()
	}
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
