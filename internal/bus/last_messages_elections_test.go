//go:build elections

package bus_test

import (
	"sync"
	"testing"

	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Without a majority no consumer can be created, and the server finds at most 1,024 subjects in one direct read. Nevertheless
// the last events of more checks can be read: people ask for them just then.
func TestLastOfManyWithoutMajority(t *testing.T) {
	t.Parallel()
	const n = 1100
	c := bustest.New(t, 3)
	ctx := within(t)
	var wg sync.WaitGroup
	const atOnce = 20 // One after the other they take minutes on a busy machine.
	for first := range atOnce {
		wg.Go(func() {
			for i := first; i < n; i += atOnce {
				propose(t, c.Bus(0), opened(check(hostN(i)), "n0"), 0)
			}
		})
	}
	wg.Wait()
	last, err := c.Bus(0).LastOutage(ctx, check(hostN(7)))
	must(t, err)
	propose(t, c.Bus(0), closed(opened(check(hostN(7)), "n0")), last.Seq)
	must(t, c.Bus(0).CatchUp(ctx))
	c.Stop(1)
	c.Stop(2)
	eventually(t, "the last member to notice", func() bool { return c.Bus(0).Majority(ctx) != nil })

	all, err := c.Bus(0).LastOutages(ctx)
	must(t, err)
	if len(all) != n || all[check(hostN(7))].Event != events.Closed || all[check(hostN(8))].Event != events.Opened {
		t.Errorf("%d checks, %+v; want %d, the seventh closed", len(all), all[check(hostN(7))], n)
	}
}
