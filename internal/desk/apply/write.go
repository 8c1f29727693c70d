package apply

import (
	"context"
	"errors"
	"fmt"

	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/source"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/store/files"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// write carries out a plan, and returns the version in force.
func (a Applier) write(ctx context.Context, p plan, s state) (store.Version, error) {
	versions, h := store.NewVersions(a.Bus), s.history
	if p.Outcome == Applied {
		folder, err := files.NewReader(p.tree, true) // Without a key, plan has refused all secrets.
		if err == nil {
			err = a.may(ctx, storing)
		}
		if err == nil {
			pending := store.Draft{Time: p.next.Time, By: p.next.Source.By, Pending: true, Folder: folder}
			h, err = versions.Add(ctx, h, pending, a.ring())
		}
		hasNewVersion := h.Newest().Number > s.history.Newest().Number
		if err == nil && !hasNewVersion {
			err = a.auditBefore(ctx, p, h.Newest().Number)
		}
		if err == nil {
			err = a.may(ctx, publishing)
		}
		if isTooLarge(err) {
			return store.Version{}, err
		} else if err != nil {
			return store.Version{}, fmt.Errorf("nothing was applied: %w", err)
		}
		p.next.Source.Version = h.Newest().Number
		if err := a.Bus.PutContribution(ctx, p.next); isTooLarge(err) {
			return store.Version{}, err
		} else if err != nil {
			return store.Version{}, fmt.Errorf("either the old files or the new ones are in force; apply again: %w", err)
		}
	}
	version := h.Newest()
	if (h.Newest().Pending || s.unsettled) && a.may(ctx, settling) == nil {
		_, _ = versions.Put(ctx, h.Settled(events.Source{Version: version.Number})) // If it fails, readers settle it, and so does the next apply.
	}
	return version, nil
}

// isTooLarge reports whether the bus has refused to store something, and would refuse it again.
func isTooLarge(err error) bool {
	return errors.Is(err, events.ErrSize) || errors.Is(err, store.ErrFull)
}

// may returns nil if this process still has the lease.
func (a Applier) may(ctx context.Context, s step) error {
	if a.before != nil {
		if err := a.before(s); err != nil {
			return err
		}
	}
	return ctx.Err()
}

func (a Applier) ring() *key.Ring { return source.Secrets{Key: a.Key}.Ring() }
