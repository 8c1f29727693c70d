package bus_test

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Many tasks end at the same moment. All notices leave the queue, and the later ones only after the first ones have.
func TestTasksEndInRounds(t *testing.T) {
	t.Parallel()
	const total = 60
	b := bustest.New(t, 1).Bus(0)
	for i := range total {
		must(t, b.PutNotice(within(t), notice(opened(check(hostN(i)), "n0"), "ops@example.com")))
	}
	var questions atomic.Int32
	_, err := b.Conn().Subscribe(events.JetStreamAPI+"STREAM.MSG.GET."+events.StreamNotices, func(*nats.Msg) { questions.Add(1) })
	must(t, err)

	ctx, stop := context.WithCancel(t.Context())
	var ended sync.WaitGroup
	defer ended.Wait()
	defer stop()
	ended.Go(func() {
		_ = b.ConsumeNotices(ctx, total, func() int { return 0 }, func(ctx context.Context, task *bus.Task) {
			if task.Place()%2 == 0 {
				must(t, task.Done(ctx))
				return
			}
			task.Notice.Waited = &events.Waited{Round: 1, Since: time.Now()}
			must(t, task.Postpone(ctx, events.Waiting{Notice: task.Notice, For: events.ForTime, Due: time.Now().Add(time.Hour), By: "n0"}))
		})
	})
	queue := streamOf(t, b, events.StreamNotices)
	eventually(t, "the queue is empty", func() bool {
		info, err := queue.Info(within(t))
		return err == nil && info.State.Msgs == 0
	})
	eventually(t, "the queue was asked between the rounds", func() bool { return questions.Load() >= 4 }) // after 2, 4, 8 and 16
}
