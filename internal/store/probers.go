package store

import (
	"context"
	"slices"

	"github.com/dmonitor/dmonitor/internal/bus"
)

// Probers has the names of the remote probers. They have no source, so nothing else in a backup says which there were.
type Probers struct{ record Record[[]string] }

// NewProbers returns those on a bus, or in a backup.
func NewProbers(b *bus.Bus) Probers {
	return Probers{probersKind.at(b, "all").about("the names of the remote probers")}
}

// All returns the names. It needs no majority.
func (s Probers) All(ctx context.Context) ([]string, error) {
	stored, err := s.record.nearest(ctx)
	return stored.Value, err
}

// Change makes one attempt to store what change makes of the names. If they stay the same, it only reads the nearest copy.
func (s Probers) Change(ctx context.Context, change func(old []string) []string) error {
	old, err := s.record.nearest(ctx)
	if err != nil {
		return err
	}
	next := change(old.Value)
	if slices.Equal(next, old.Value) {
		return nil
	}
	return s.record.Put(ctx, next, old.Seq)
}
