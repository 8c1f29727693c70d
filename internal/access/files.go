package access

import (
	"context"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// recall begins with the configuration that the node had when it stopped, so that edits since then count, too.
func (g *Guard) recall() {
	known := g.o.Bus.TakeRemembered()
	if known == nil { // A client of the bus may share a member's data folder.
		known, _ = bus.RememberedIn(g.o.Data) // The bus logs if it is damaged.
	}
	g.files = store.NewFileAudit(g.o.Bus, known, g.began)
	people := make([]events.Contribution, len(known))
	for i := range known {
		people[i] = events.Contribution{Node: known[i].Node, Source: known[i].Source, Time: known[i].Time, Logins: known[i].Logins}
	}
	g.before = events.Merge(people).Logins
}

// endRemoved ends the tokens and sessions of the people whom a new configuration lacks, and notices the files that have only moved.
func (g *Guard) endRemoved(ctx context.Context, next events.Logins) {
	before := g.before
	g.before = next
	if !slices.EqualFunc(before.People, next.People, func(a, b events.Person) bool { return a.Name == b.Name }) {
		g.ledger.report(ctx, before, next)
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
		again = nil
		if g.files.Record(ctx, *g.catalog.Load(), at) != nil { // Without a majority, which status shows.
			again = time.After(retryEvery)
		}
	}
}
