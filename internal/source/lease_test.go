package source

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestExclusivelyRunsEachOnceAndAlone(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b, own := faketime.Member(t).Bus(0), errors.New("its own error")
		var inside, runs atomic.Int32
		var all sync.WaitGroup
		for range 4 {
			all.Go(func() {
				err := Exclusively(t.Context(), b, func(ctx context.Context) error {
					defer inside.Add(-1)
					runs.Add(1)
					n := inside.Add(1)
					if holder, err := b.LeaseHolder(ctx, events.LeaseApply); n > 1 || holder == "" || err != nil {
						t.Errorf("%d at once, holder %q, %v", n, holder, err)
					}
					return own
				})
				if !errors.Is(err, own) {
					t.Errorf("got %v", err)
				}
			})
		}
		all.Wait()
		if holder, _ := b.LeaseHolder(t.Context(), events.LeaseApply); runs.Load() != 4 || holder != "" {
			t.Errorf("%d runs, and the holder is %q", runs.Load(), holder)
		}
	})
}
