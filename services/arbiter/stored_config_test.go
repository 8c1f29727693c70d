package arbiter

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A whole network is removed while it is down, and the configuration is read late or not at all. It is read once for all
// checks, not once for each.
func TestStoredConfig(t *testing.T) {
	t.Parallel()
	there, gone := events.Check{Host: "a", Test: "ssh"}, events.Check{Host: "b", Test: "ssh"}
	synctest.Test(t, func(t *testing.T) {
		var s storedConfig
		var broken error
		reads := 0
		read := func(context.Context) (events.Catalog, error) {
			reads++
			return events.Merge([]events.Contribution{{Node: "n0", Checks: []events.Definition{{Check: there}}}}), broken
		}
		all := func(c events.Check, want bool) {
			t.Helper()
			before := reads
			var tasks sync.WaitGroup
			for range 100 {
				tasks.Go(func() {
					if err := s.lacks(t.Context(), c, read); (err == nil) != want {
						t.Errorf("%s: %v", c, err)
					}
				})
			}
			tasks.Wait()
			if reads != before+1 {
				t.Errorf("%s: read %d times, want once", c, reads-before)
			}
			time.Sleep(2 * configuredFor)
		}
		all(gone, true)
		all(there, false)
		broken = errors.New("no leader")
		all(gone, false)
		broken = nil
		all(gone, true)
	})
}
