package desk

import (
	"errors"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/bus"
)

// changesAtOnce is how many changes Each has under way. One change sends a few hundred bytes, and then waits for the other nodes.
const changesAtOnce = 128

// Each makes a small change for each item, side by side, so that a hundred take about as long as one. It returns the results of those
// that succeeded, in the order of the items, also if there is an error.
//
// An outage may end while somebody acknowledges it, so bus.ErrNotFound only leaves the item out. After any other error, Each begins no
// further change.
func Each[T, R any](items []T, change func(T) (R, error)) ([]R, error) {
	results := make([]*R, len(items))
	var failed atomic.Bool
	var group errgroup.Group
	group.SetLimit(changesAtOnce)
	for i, item := range items {
		group.Go(func() error {
			if failed.Load() {
				return nil
			}
			switch result, err := change(item); {
			case err == nil:
				results[i] = &result
			case !errors.Is(err, bus.ErrNotFound):
				failed.Store(true)
				return err
			}
			return nil
		})
	}
	err := group.Wait()
	done := make([]R, 0, len(items))
	for _, result := range results {
		if result != nil {
			done = append(done, *result)
		}
	}
	return done, err
}
