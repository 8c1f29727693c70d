package bus_test

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The process with the lowest rank gets the notices, also after it has made some wait for their time. Between two of its pulls the other
// one may get a notice, so the test waits for a series.
func TestLowestRankGetsTheNotices(t *testing.T) {
	t.Parallel()
	b := bustest.New(t, 1).Bus(0)
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	var pulls [2]atomic.Int32
	takers := make(chan int, 1)
	for rank := range pulls {
		running.Go(func() {
			_ = b.ConsumeNotices(t.Context(), 4, func() int { pulls[rank].Add(1); return rank }, func(ctx context.Context, task *bus.Task) {
				w := waitingNotice(task.Notice, 1)
				w.For = events.ForTime
				if err := task.Postpone(ctx, w); err != nil {
					t.Error(err)
				}
				takers <- rank
			})
		})
	}
	eventually(t, "both to pull", func() bool { return pulls[0].Load() > 0 && pulls[1].Load() > 0 })
	for sent, series := 0, 0; series < 10; sent++ {
		if sent == 200 {
			t.Fatal("the lowest rank never got ten notices in a row")
		}
		must(t, b.PutNotice(within(t), notice(opened(check("www.example.com"), "n0"), fmt.Sprintf("p%d@example.com", sent))))
		series++
		if receive(t, "a notice", takers) != 0 {
			series = 0
		}
	}
}
