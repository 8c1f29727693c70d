package source

import (
	"context"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// leaseTTL is how long others wait for a writer that died.
const leaseTTL = 6 * time.Second

// Exclusively waits until nobody else applies or drops a source, runs do once, and returns its error. The context of do ends before
// anybody else can begin, so do must use it for every write. It needs a majority and the cluster key; without a majority it waits until
// ctx ends.
func Exclusively(ctx context.Context, b *bus.Bus, do func(ctx context.Context) error) error {
	return holding(ctx, b, events.LeaseApply, do)
}

// holding is Exclusively with any lease.
func holding(ctx context.Context, b *bus.Bus, lease string, do func(ctx context.Context) error) error {
	competing, stop := context.WithCancel(ctx)
	defer stop()
	var ran bool
	var result error
	err := b.HoldLease(competing, lease, lease, leaseTTL, func(held context.Context, _ uint64) error {
		if ran {
			return nil
		}
		defer stop()
		ran, result = true, do(held)
		if result != nil && held.Err() != nil && ctx.Err() == nil {
			result = fmt.Errorf("the cluster stopped answering: %w", result)
		}
		return nil
	})
	if !ran {
		return fmt.Errorf("wait for other changes of the configuration: %w", err)
	}
	return result
}
