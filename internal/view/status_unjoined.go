package view

import (
	"context"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
)

// ReadUnjoined asks the nodes why they haven't joined each other. It reads no log, so it also works before a cluster has formed.
func ReadUnjoined(ctx context.Context, b *bus.Bus) (found []Finding) {
	all, _ := b.AskHealth(ctx) // The caller has an error to show already.
	for _, p := range ProblemsOf(all) {
		if p.Kind == problem.KindJoin {
			found = append(found, problemFinding(p.Node, p.Problem))
		}
	}
	return found
}
