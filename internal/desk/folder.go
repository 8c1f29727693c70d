package desk

import (
	"cmp"
	"context"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/refusal"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// This file is for the desks that change a node's own folder. Such a change leaves no record, so its entry comes first.

const folderWait = 8 * time.Second

// Sources returns what the cluster has published. The error is a refusal.
func Sources(ctx context.Context, b *bus.Bus) ([]events.Contribution, error) {
	ctx, cancel := context.WithTimeout(ctx, folderWait)
	defer cancel()
	all, err := b.Contributions(ctx)
	return all, unavailable(err)
}

// AuditFile writes the entry for a file that dmonitor is about to change for a person. The error is a refusal.
func AuditFile(ctx context.Context, b *bus.Bus, e store.AuditEntry) error {
	ctx, cancel := context.WithTimeout(ctx, folderWait)
	defer cancel()
	if err := b.Majority(ctx); err != nil { // Otherwise the entry could turn up later, for a change that was refused.
		return unavailable(err)
	}
	e.AsFile = true
	e.Detail = cmp.Or(e.Detail, store.AuditAsFile)
	return unavailable(Audit(ctx, b, e))
}

func unavailable(err error) error {
	if err == nil {
		return nil
	}
	return refusal.Newf(refusal.Unavailable, "the cluster doesn't answer (%v); try again when more than half of the nodes are up", err)
}
