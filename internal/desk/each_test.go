package desk

import (
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
)

// One item is gone, and one fails while the others are under way. Those are reported, in order, and no further one begins.
func TestEachReportsWhatWasDoneBeforeAnError(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const gone, failing = 0, 1
		items := make([]int, 3*changesAtOnce)
		for i := range items {
			items[i] = i
		}
		done, err := Each(items, func(i int) (int, error) {
			switch i {
			case gone:
				return i, bus.ErrNotFound
			case failing:
				time.Sleep(time.Second)
				return i, bus.ErrShare
			}
			time.Sleep(time.Minute - time.Duration(i))
			return i, nil
		})
		if want := items[2 : changesAtOnce+1]; !slices.Equal(done, want) || !errors.Is(err, bus.ErrShare) {
			t.Errorf("got %v and %v, want %v and the error", done, err, want)
		}
	})
}
