package bus_test

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func waitingNotice(n events.Notice, round int) events.Waiting {
	n.Waited = &events.Waited{Round: round, Attempts: round, Since: noon, Failure: "450 later"}
	return events.Waiting{Notice: n, For: events.ForRecipient, Due: noon.Add(time.Minute), Tried: noon, By: "n0"}
}

// queueWaiting puts a notice that waits into the queue, and deletes its record.
func queueWaiting(ctx context.Context, b *bus.Bus, notice string) error {
	w, err := b.WaitingNotice(ctx, notice)
	if err != nil {
		return err
	}
	if err := b.PutNotice(ctx, w.Notice); err != nil {
		return err
	}
	return b.DeleteRecord(ctx, w.Seq)
}

// A notice that waits as a record is counted like one in the queue. It is queued again once, whichever mailer finds it due: it
// is neither lost nor doubled.
func waitingOnce(t *testing.T, c *bustest.Cluster) {
	n := notice(opened(check("waits.example.com"), "n0"), "waits@example.com")
	before := pending(t, c.Bus(0))
	must(t, c.Bus(0).PutWaiting(within(t), waitingNotice(n, 1)))
	must(t, c.Bus(1).PutWaiting(within(t), waitingNotice(n, 1))) // after a lost reply
	eventually(t, "it is counted", func() bool { return pending(t, c.Bus(2)) == before+1 })
	eventually(t, "it is listed once", func() bool { // Any member answers, and its copy may lag behind.
		all, err := c.Bus(1).WaitingNotices(within(t), 100)
		return err == nil && len(all) == int(before)+1
	})
	if f, err := c.Bus(2).FindNotice(within(t), n.ID); err != nil || f.Waits != 1 || f.Queued != 0 || f.Delivered != nil || f.Notice == nil || f.Notice.ID != n.ID {
		t.Errorf("it is found as %+v, %v", f, err)
	}
	old, err := c.Bus(0).WaitingNotice(within(t), n.ID)
	must(t, err)
	var all sync.WaitGroup
	for i := range 6 {
		all.Go(func() {
			if err := queueWaiting(within(t), c.Bus(i%3), n.ID); err != nil && !errors.Is(err, bus.ErrNotFound) {
				t.Errorf("queue it: %v", err)
			}
		})
	}
	all.Wait()
	eventually(t, "it is counted once", func() bool { return pending(t, c.Bus(2)) == before+1 })

	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	_ = c.Bus(1).ConsumeNotices(ctx, 1, func() int { return 0 }, func(ctx context.Context, task *bus.Task) {
		if task.ID == n.ID && task.Waited == nil {
			t.Error("it has forgotten that it waited")
		}
		must(t, task.Postpone(ctx, waitingNotice(task.Notice, 2)))
		must(t, c.Bus(0).DeleteRecord(ctx, old.Seq)) // by a mailer that is late with the old record
		eventually(t, "it waits, and is not in the queue", func() bool {
			f, err := c.Bus(2).FindNotice(within(t), task.ID)
			return err == nil && f.Waits == 2 && f.Queued == 0
		})
		stop()
	})
	must(t, queueWaiting(within(t), c.Bus(2), n.ID))
	if f, err := c.Bus(2).FindNotice(within(t), n.ID); err != nil || f.Waits != 0 || f.Queued == 0 || f.Notice == nil || f.Notice.ID != n.ID {
		t.Errorf("when it is due again it is found as %+v, %v", f, err)
	}
	ctx, stop = context.WithCancel(t.Context())
	defer stop()
	_ = c.Bus(1).ConsumeNotices(ctx, 1, func() int { return 0 }, func(ctx context.Context, task *bus.Task) { must(t, task.Done(ctx)); stop() })
	eventually(t, "nothing is left of it", func() bool { return pending(t, c.Bus(2)) == before })
}

// An older version's consumer allows 1,000 notices in hand, and counts those that were put back for later: another notice gets
// through all the same.
func TestOldConsumerFullOfDelayed(t *testing.T) {
	t.Parallel()
	const allowed = 1000
	c := bustest.New(t, 1)
	b := c.Bus(0)
	js, err := jetstream.New(b.Conn())
	must(t, err)
	s, err := js.Stream(within(t), events.StreamNotices)
	must(t, err)
	cons, err := s.Consumer(within(t), events.ConsumerSend)
	must(t, err)
	old := cons.CachedInfo().Config
	must(t, s.DeleteConsumer(within(t), events.ConsumerSend))
	old.MaxAckPending = allowed
	cons, err = s.CreateConsumer(within(t), old)
	must(t, err)
	var all sync.WaitGroup
	for hand := range 20 {
		all.Go(func() {
			for i := hand; i < allowed; i += 20 {
				must(t, b.PutNotice(within(t), notice(opened(check(hostN(i)), "n0"), "dead@example.com")))
			}
		})
	}
	all.Wait()
	for delayed := 0; delayed < allowed; {
		batch, err := cons.Fetch(allowed-delayed, jetstream.FetchPriorityGroup(old.PriorityGroups[0]), jetstream.FetchPrioritized(0), jetstream.FetchMaxWait(5*time.Second))
		must(t, err)
		for msg := range batch.Messages() {
			must(t, msg.NakWithDelay(time.Hour))
			delayed++
		}
	}
	must(t, b.PutNotice(within(t), notice(opened(check("new.example.com"), "n0"), "ops@example.com")))
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	context.AfterFunc(within(t), stop)
	var got []string
	_ = b.ConsumeNotices(ctx, 1, func() int { return 0 }, func(ctx context.Context, task *bus.Task) {
		got = append(got, task.Recipient)
		must(t, task.Done(ctx))
		stop()
	})
	if len(got) != 1 || got[0] != "ops@example.com" {
		t.Errorf("handed out: %v", got)
	}
	if n, err := b.UntakenNotices(within(t)); err != nil || n != 0 {
		t.Errorf("%d notices are untaken, %v", n, err)
	}
	if n := pending(t, b); n != allowed {
		t.Errorf("%d notices wait, want %d", n, allowed)
	}
}
