package source

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Shelf is the sources on a bus: what is published of each, and its stored files.
type Shelf struct {
	bus      *bus.Bus
	versions store.Versions
}

// NewShelf returns the sources on a bus.
func NewShelf(b *bus.Bus) Shelf { return Shelf{b, store.NewVersions(b)} }

// SetAside publishes a contribution as an old source, with its files, and returns its name. After an error, call it again.
func (s Shelf) SetAside(ctx context.Context, c events.Contribution, now time.Time) (string, error) {
	all, err := s.bus.Sources(ctx)
	if err != nil {
		return "", err
	}
	histories, err := s.versions.All(ctx)
	if err != nil {
		return "", err
	}
	var taken []string
	for i := range all {
		taken = append(taken, all[i].Name())
	}
	for _, h := range histories {
		taken = append(taken, h.Source)
	}
	old := SetAside(c, taken, now)
	if i := slices.IndexFunc(all, func(o events.Contribution) bool { return o.Node == old.Node }); i >= 0 {
		old = all[i]
	} else if err := s.bus.PutContribution(ctx, old); err != nil {
		return "", err
	}
	return old.Name(), s.versions.Copy(ctx, c.Node, old.Name())
}

// HandOver takes out of the old sources what live sources have taken over, and removes those that aren't needed any more. It returns
// their names. Their files stay among the versions of the node that had them. Up are the nodes that are up.
func (s Shelf) HandOver(ctx context.Context, all []events.Contribution, up []string) (removed []string, err error) {
	if !slices.ContainsFunc(all, func(old events.Contribution) bool { _, _, due := handOver(old, all, up); return due }) {
		return nil, nil
	}
	err = Exclusively(ctx, s.bus, func(ctx context.Context) error { // Otherwise a source that somebody drops meanwhile could come back.
		all, err := s.bus.Sources(ctx)
		for i := 0; err == nil && i < len(all); i++ {
			switch rest, needed, due := handOver(all[i], all, up); {
			case due && needed:
				err = s.bus.PutContribution(ctx, rest)
			case due:
				if _, err = s.bus.DropContribution(ctx, rest.Node); err == nil {
					removed, err = append(removed, rest.Name()), s.versions.Delete(ctx, rest.Name())
				}
			}
		}
		return err
	})
	return removed, err
}

// ErrChanged means that a source isn't what it was when a person decided about it.
var ErrChanged = errors.New("the source has changed meanwhile")

// Drop takes a source out of force. Its revocations stay in force, and its files can be restored.
//
// It calls announce right before that, under the lease, unless the source has changed. If announce fails, nothing is dropped.
func (s Shelf) Drop(ctx context.Context, c events.Contribution, announce func(context.Context) error) error {
	return Exclusively(ctx, s.bus, func(ctx context.Context) error {
		all, err := s.bus.Sources(ctx)
		if err != nil {
			return err
		}
		if !slices.ContainsFunc(all, func(now events.Contribution) bool { return now.Node == c.Node && now.Time.Equal(c.Time) }) {
			return ErrChanged
		}
		h, err := s.versions.Get(ctx, c.Name())
		if err == nil && h.Newest().Pending { // Afterwards nobody could tell whether that version was in force.
			_, err = s.versions.Put(ctx, h.Settled(c.Source))
		}
		if err == nil {
			err = announce(ctx)
		}
		if err == nil {
			_, err = s.bus.Drop(ctx, c.Node)
		}
		return err
	})
}
