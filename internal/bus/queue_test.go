package bus_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func pending(t testing.TB, b *bus.Bus) uint64 {
	t.Helper()
	var n uint64
	eventually(t, "the number of notices", func() bool {
		var err error
		n, err = b.PendingNotices(within(t))
		return err == nil
	})
	return n
}

// awaitPulls waits until exactly n pulls wait at a consumer.
func awaitPulls(t *testing.T, c *bustest.Cluster, stream, consumer string, n int) {
	t.Helper()
	eventually(t, fmt.Sprintf("%d pulls at the consumer %s", n, consumer), func() bool {
		cons, err := c.Bus(1).JetStream().Consumer(oneTry(t), stream, consumer)
		return err == nil && cons.CachedInfo().NumWaiting == n
	})
}

// A notice is sent once, however many mailers queue it, and even if it has been sent meanwhile.
func noticesOnce(t *testing.T, c *bustest.Cluster) {
	n := notice(opened(check("once.example.com"), "n0"), "ops@example.com")
	var all sync.WaitGroup
	for i := range 12 { // at the same moment, as several mailers would
		all.Go(func() {
			if err := c.Bus(i%3).PutNotice(within(t), n); err != nil {
				t.Errorf("queue: %v", err)
			}
		})
	}
	all.Wait()
	if got := pending(t, c.Bus(1)); got != 1 {
		t.Errorf("%d notices wait, want 1", got)
	}
	if waiting, oldest, err := c.Bus(2).NoticesSince(within(t)); err != nil || waiting != 1 || time.Since(oldest).Abs() > time.Hour {
		t.Errorf("%d notices wait since %v: %v", waiting, oldest, err)
	}
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var sent atomic.Int32
	err := c.Bus(2).ConsumeNotices(ctx, 2, func() int { return 0 }, func(ctx context.Context, task *bus.Task) {
		sent.Add(1)
		must(t, task.Done(ctx))
		must(t, c.Bus(2).PutDelivery(ctx, delivery(task.Notice)))
		must(t, c.Bus(2).PutDelivery(ctx, delivery(task.Notice)))
		must(t, c.Bus(0).PutNotice(ctx, n))
		stop()
	})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("ended with %v", err)
	}
	// The members of the queue agree that it is gone a moment after the acknowledgement.
	eventually(t, "no notice waits", func() bool { return pending(t, c.Bus(1)) == 0 })
	if sent.Load() != 1 {
		t.Errorf("%d notices sent, want 1", sent.Load())
	}
	if waiting, oldest, err := c.Bus(1).NoticesSince(within(t)); err != nil || waiting != 0 || !oldest.IsZero() {
		t.Errorf("when all are sent, %d notices wait since %v: %v", waiting, oldest, err)
	}
	var ids []string
	eventually(t, "a delivery", func() bool { // Any member answers, and its copy may lag behind.
		ids = nil
		err := c.Bus(1).Deliveries(within(t), time.Time{}, func(d events.Delivery) error {
			ids = append(ids, d.Notice)
			return nil
		})
		return err == nil && len(ids) > 0
	})
	if len(ids) != 1 || ids[0] != n.ID {
		t.Errorf("deliveries %v, want one of %s", ids, n.ID)
	}
}

// A task that is put back or dropped comes again with a higher count, to any process with a free hand. A finished one doesn't.
// No process gets more tasks at the same time than it asked for.
func tasks(t *testing.T, c *bustest.Cluster) {
	const total = 12
	for i := range total {
		must(t, c.Bus(i%3).PutNotice(within(t), notice(opened(check(hostN(i)), "n0"), "ops@example.com")))
	}
	ctx, stop := context.WithCancel(t.Context())
	var mu sync.Mutex
	done := map[string]int{}
	attempts := map[string][]int{}
	handle := func(hands *atomic.Int32) func(context.Context, *bus.Task) {
		return func(ctx context.Context, task *bus.Task) {
			if n := hands.Add(1); n > 2 {
				t.Errorf("%d tasks at once, want 2 at most", n)
			}
			defer hands.Add(-1)
			mu.Lock()
			attempts[task.ID] = append(attempts[task.ID], task.Attempt)
			mu.Unlock()
			switch task.Attempt {
			case 1:
				must(t, task.Retry(50*time.Millisecond))
			case 2: // forgotten
			default:
				must(t, task.Done(ctx))
				mu.Lock()
				done[task.ID]++
				if len(done) == total {
					stop()
				}
				mu.Unlock()
			}
			if task.Queued.IsZero() {
				t.Error("no time of queueing")
			}
		}
	}
	var wg sync.WaitGroup
	for i := range 3 {
		var hands atomic.Int32
		wg.Go(func() { _ = c.Bus(i).ConsumeNotices(ctx, 2, func() int { return 0 }, handle(&hands)) })
	}
	context.AfterFunc(within(t), stop)
	wg.Wait()
	if len(done) != total {
		t.Errorf("%d done, want %d", len(done), total)
	}
	for id, as := range attempts {
		if len(as) != 3 || as[0] != 1 || as[1] != 2 || as[2] != 3 {
			t.Errorf("attempts of %s: %v, want 1, 2, 3", id, as)
		}
	}
	eventually(t, "an empty queue", func() bool { return pending(t, c.Bus(0)) == 0 })
}

// A process that has put a notice back gets the next one only if nobody else asks, even if it asked first.
func turns(t *testing.T, c *bustest.Cluster) {
	put := func(host string) {
		t.Helper()
		must(t, c.Bus(2).PutNotice(within(t), notice(opened(check(host), "n0"), "turns@example.com")))
	}
	const failing, next, last = "turns-1.example.com", "turns-2.example.com", "turns-3.example.com"
	ctx, stop := context.WithCancel(t.Context())
	handled := make(chan string, 10)
	var wg sync.WaitGroup
	wg.Go(func() {
		_ = c.Bus(0).ConsumeNotices(ctx, 1, func() int { return 0 }, func(ctx context.Context, task *bus.Task) {
			if task.Outage.Host == failing {
				must(t, task.Retry(time.Hour))
			} else {
				must(t, task.Done(ctx))
			}
			handled <- task.Outage.Host
		})
	})
	defer wg.Wait()
	defer stop()
	cons, err := c.Bus(1).JetStream().Consumer(within(t), events.StreamNotices, events.ConsumerSend)
	must(t, err)

	put(failing)
	if got := receive(t, "the notice that is put back", handled); got != failing {
		t.Fatalf("handled %s first", got)
	}
	awaitPulls(t, c, events.StreamNotices, events.ConsumerSend, 1)
	// A pull that lasts, so that the other process is certainly asking when the next notice comes.
	other, err := cons.Fetch(1, jetstream.FetchPriorityGroup("senders"), jetstream.FetchPrioritized(0), jetstream.FetchMaxWait(testrun.Patience()))
	must(t, err)
	awaitPulls(t, c, events.StreamNotices, events.ConsumerSend, 2)
	put(next)
	select {
	case msg := <-other.Messages():
		if msg == nil {
			t.Fatalf("the other process got nothing: %v", other.Error())
		}
		must(t, msg.DoubleAck(within(t)))
	case got := <-handled:
		t.Fatalf("%s went to the process that has put one back", got)
	}

	put(last)
	if got := receive(t, "a notice, when nobody else asks", handled); got != last {
		t.Errorf("handled %s, want %s", got, last)
	}
	queue := streamOf(t, c.Bus(0), events.StreamNotices)
	eventually(t, "the queue to be purged", func() bool { return queue.Purge(oneTry(t)) == nil })
	eventually(t, "an empty queue", func() bool { return pending(t, c.Bus(0)) == 0 })
}

// Events that are slow to handle don't delay others, and are handled once, too.
func slowEvents(t *testing.T, c *bustest.Cluster) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	slow := func(o events.Outage) bool { return o.Host == "slow.example.com" }
	quick, done := make(chan struct{}), make(chan string, 10)
	var wg sync.WaitGroup
	wg.Go(func() {
		_ = c.Bus(0).ConsumeOutages(ctx, slow, func(_ context.Context, e bus.Committed) error {
			switch e.Host {
			case "slow.example.com":
				<-quick
			case "quick.example.com":
				close(quick)
			default:
				return nil // from another test
			}
			done <- e.Host
			return nil
		})
	})
	for _, host := range []string{"slow.example.com", "quick.example.com"} {
		propose(t, c.Bus(0), opened(check(host), "n0"), 0)
	}
	if got := map[string]bool{receive(t, "an event", done): true, receive(t, "another event", done): true}; len(got) != 2 {
		t.Errorf("handled %v", got)
	}
	stop()
	wg.Wait()
}

// An event whose handling fails comes again. One that was handled doesn't, although several processes consume events.
func fanOut(t *testing.T, c *bustest.Cluster) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var mu sync.Mutex
	handled, failed := map[string]int{}, map[string]int{}
	handle := func(_ context.Context, e bus.Committed) error {
		mu.Lock()
		defer mu.Unlock()
		if e.Host == "fanout-1.example.com" && failed[e.ID] == 0 {
			failed[e.ID]++
			return errors.New("not now")
		}
		handled[e.ID]++
		return nil
	}
	var wg sync.WaitGroup
	for i := range 3 {
		wg.Go(func() { _ = c.Bus(i).ConsumeOutages(ctx, nil, handle) })
	}
	var ids []string
	for _, host := range []string{"fanout-0.example.com", "fanout-1.example.com", "fanout-2.example.com"} {
		o := opened(check(host), "n0")
		propose(t, c.Bus(0), o, 0)
		ids = append(ids, o.ID)
	}
	eventually(t, "three events handled", func() bool {
		mu.Lock()
		defer mu.Unlock()
		return handled[ids[0]] > 0 && handled[ids[1]] > 0 && handled[ids[2]] > 0
	})
	stop()
	wg.Wait()
	for id, n := range handled {
		if n != 1 {
			t.Errorf("event %s was handled %d times", id, n)
		}
	}
	if failed[ids[1]] != 1 {
		t.Errorf("%d failures, want the one", failed[ids[1]])
	}
}
