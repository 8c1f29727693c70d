package store

import (
	"context"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// LeaderAnswers returns an error unless a leader answers, which needs a majority. Unlike Bus.Majority, it also works with an operator's
// credentials.
func LeaderAnswers(ctx context.Context, b *bus.Bus) error {
	_, err := b.LeaseHolder(ctx, events.LeaseScheduler)
	return err
}

// Lone reports whether this process is the only member of its bus, and isn't growing into a cluster. If such a node can't store, people
// hear of its disk, and not of a majority.
func Lone(b *bus.Bus) bool { return b.Alone() && b.ClusterAddr() == "" }
