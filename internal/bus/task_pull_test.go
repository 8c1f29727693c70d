package bus_test

import (
	"context"
	"sync"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// While a disk hangs, a notice may arrive after an outdated leader has ended its pull. If no slot is free, it is put back, and the
// queue works as ever.
func TestLateNoticeIsPutBack(t *testing.T) {
	t.Parallel()
	b := bustest.New(t, 1).Bus(0)
	nc := b.Conn()
	pulls, replies := make(chan *nats.Msg, 100), make(chan *nats.Msg, 1)
	_, err := nc.ChanSubscribe(events.JetStreamAPI+"CONSUMER.MSG.NEXT."+events.StreamNotices+".*", pulls)
	must(t, err)
	_, err = nc.ChanSubscribe("real.leader", replies)
	must(t, err)
	must(t, nc.Flush())
	done := make(chan error, 1)
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() {
		_ = b.ConsumeNotices(t.Context(), 1, func() int { return 0 }, func(ctx context.Context, task *bus.Task) { done <- task.Done(ctx) })
	})

	pull := receive(t, "a pull", pulls)
	must(t, pull.RespondMsg(&nats.Msg{Header: nats.Header{"Status": {"408"}}}))
	receive(t, "the next pull, which has the slot", pulls)
	must(t, nc.PublishRequest(pull.Reply, "real.leader", []byte("a notice")))
	if reply := receive(t, "the late notice to be put back", replies); string(reply.Data) != "-NAK" {
		t.Errorf("the reply to the late notice is %q", reply.Data)
	}

	must(t, b.PutNotice(within(t), notice(opened(check("www.example.com"), "n0"), "ann@example.com")))
	must(t, receive(t, "a notice to be done", done))
	eventually(t, "the queue to be empty", func() bool {
		n, err := b.PendingNotices(within(t))
		return n == 0 && err == nil
	})
}

// On slow disks, the queue takes longer to hand out a notice than a pull lasts. If that notice were put back, it would be late again.
func TestLateNoticeGetsAFreeSlot(t *testing.T) {
	t.Parallel()
	b := bustest.New(t, 1).Bus(0)
	nc := b.Conn()
	pulls, tasks := make(chan *nats.Msg, 100), make(chan *bus.Task, 1)
	_, err := nc.ChanSubscribe(events.JetStreamAPI+"CONSUMER.MSG.NEXT."+events.StreamNotices+".*", pulls)
	must(t, err)
	must(t, nc.Flush())
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() {
		_ = b.ConsumeNotices(t.Context(), 1000, func() int { return 0 }, func(ctx context.Context, task *bus.Task) {
			_ = task.Done(ctx)
			tasks <- task
		})
	})

	pull := receive(t, "a pull", pulls)
	must(t, pull.RespondMsg(&nats.Msg{Header: nats.Header{"Status": {"408"}}}))
	receive(t, "the next pull", pulls)
	// The server still has the first pull, and serves the oldest first.
	must(t, b.PutNotice(within(t), notice(opened(check("www.example.com"), "n0"), "ann@example.com")))
	if task := receive(t, "the notice", tasks); task.Attempt != 1 {
		t.Errorf("the notice came %d times, want once", task.Attempt)
	}
}
