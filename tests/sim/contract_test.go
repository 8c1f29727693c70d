package sim

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// contract is what mailers need of the bus's stores.
type contract interface {
	put(events.Notice)
	wait(events.Waiting)
	replace(w events.Waiting, last uint64) (seq uint64, ok bool)
	remove(seq uint64)
	deliver(events.Delivery)
	find(notice string) outbox.Found
	take() handed
}

// handed is a notice that the queue has handed out.
type handed struct {
	id            string
	attempt       int
	place         uint64
	ack, giveBack func()
}

// The simulated stores behave as the real ones do.
func TestContract(t *testing.T) {
	for name, open := range map[string]func(*testing.T) contract{"simulated": openSimulated, "real": openReal} {
		t.Run(name, func(t *testing.T) {
			c := open(t)
			queueContract(t, c)
			recordsContract(t, c)
		})
	}
}

func notice(key string, round int) events.Notice {
	n := events.Notice{
		ID: events.BulletinNoticeID(key, all), Recipient: all, Created: start,
		Bulletin: &events.Bulletin{Key: key, Kind: events.BulletinWarning, Title: key, Time: start},
	}
	if round > 0 {
		n.Waited = &events.Waited{Round: round, Since: start}
	}
	return n
}

func want(t *testing.T, holds bool, rule string) {
	t.Helper()
	if !holds {
		t.Fatal("want: " + rule)
	}
}

func queueContract(t *testing.T, c contract) {
	a, b := notice("a", 0), notice("b", 0)
	want(t, c.find(a.ID) == outbox.Found{}, "a new notice is nowhere")
	c.put(a)
	c.put(a)
	first := c.take()
	want(t, first.id == a.ID && first.attempt == 1, "a notice is handed out")
	f := c.find(a.ID)
	want(t, f.Place == first.place && f.Notice != nil && f.Notice.ID == a.ID, "it is in the queue once, also while somebody has it")

	first.giveBack()
	again := c.take()
	want(t, again.id == a.ID && again.attempt == 2 && again.place == first.place, "it comes again if it is given back")
	again.ack()
	want(t, c.find(a.ID) == outbox.Found{}, "it is nowhere after its acknowledgement")

	c.put(a)
	c.put(b)
	next := c.take()
	want(t, next.id == b.ID && c.find(a.ID).Place == 0, "the queue still knows its id")
	next.ack()
	c.put(notice("a", 1))
	next = c.take()
	want(t, next.id == a.ID && next.attempt == 1 && next.place > first.place, "another round has another id, and a later place")
	next.ack()

	for _, outcome := range []events.Outcome{events.Failed, events.Sent} {
		for _, by := range []string{"n0", "n1"} {
			c.deliver(events.Delivery{Notice: a.ID, Outcome: outcome, Bulletin: "a", Recipient: all, Time: start, By: by})
		}
		d := c.find(a.ID).Delivery
		want(t, d != nil && d.Outcome == outcome && d.By == "n0", "each outcome is stored once, and the last one is found")
	}
}

func recordsContract(t *testing.T, c contract) {
	id := notice("c", 0).ID
	record := func(round int) events.Waiting {
		return events.Waiting{Notice: notice("c", round), For: events.ForTime, Due: start, By: "n0"}
	}
	c.wait(record(1))
	first := c.find(id)
	want(t, first.Record != nil && first.Seq > 0 && first.Place == 0, "a record is found")
	c.wait(record(1))
	want(t, c.find(id).Seq == first.Seq, "each round is stored once")

	_, ok := c.replace(record(2), 0)
	want(t, !ok, "a record that expects none is refused if there is one")
	second, ok := c.replace(record(2), first.Seq)
	want(t, ok && second > first.Seq && c.find(id).Seq == second, "a record replaces the one that it expects")
	_, ok = c.replace(record(2), first.Seq)
	want(t, !ok, "the same claim is refused the second time")

	c.remove(first.Seq)
	want(t, c.find(id).Seq == second, "deleting a record that was replaced leaves the new one")
	c.remove(second)
	c.remove(second)
	want(t, c.find(id) == outbox.Found{}, "a deleted record is gone")
	_, ok = c.replace(record(3), second)
	want(t, !ok, "a deleted record can't be claimed")
	c.wait(record(1))
	want(t, c.find(id).Record == nil, "the stream still knows the first round")
	third, ok := c.replace(record(3), 0)
	want(t, ok && third > second, "a record that expects none is stored if there is none")
	c.wait(record(2))
	want(t, c.find(id).Record.Notice.Waited.Round == 2, "a round that was only claimed has no id, so it replaces even a later one")
}

type simulated struct{ stores }

func openSimulated(*testing.T) contract { return &simulated{newStores()} }

func (s *simulated) put(n events.Notice)       { s.putNotice(n, start) }
func (s *simulated) wait(w events.Waiting)     { s.putWaiting(w, start) }
func (s *simulated) remove(seq uint64)         { s.deleteRecord(seq, start) }
func (s *simulated) deliver(d events.Delivery) { s.putDelivery(d, start) }

func (s *simulated) replace(w events.Waiting, last uint64) (uint64, bool) {
	return s.replaceWaiting(w, last, start)
}

func (s *simulated) find(notice string) (f outbox.Found) {
	s.findRecord(notice, &f)
	s.findQueued(notice, &f)
	s.findDelivery(notice, &f)
	return f
}

func (s *simulated) take() handed {
	j := s.queue.take(start)
	if j == nil {
		return handed{}
	}
	return handed{j.message.ID, j.attempts, j.seq, func() { s.queue.ack(j.seq) }, func() { s.queue.delay(j.seq, start) }}
}

type realBus struct {
	t     *testing.T
	bus   *bus.Bus
	tasks chan handed
}

func openReal(t *testing.T) contract {
	r := &realBus{t, bustest.New(t, 1).Bus(0), make(chan handed, 10)}
	var consumer sync.WaitGroup
	consumer.Go(func() {
		_ = r.bus.ConsumeNotices(t.Context(), 4, func() int { return 0 }, func(ctx context.Context, task *bus.Task) {
			held, end := context.WithCancel(ctx)
			defer end()
			ack := func() { r.must(task.Done(ctx)); end(); r.awaitGone(task.ID) }
			r.tasks <- handed{task.ID, task.Attempt, task.Place(), ack, func() { r.must(task.Retry(0)); end() }}
			<-held.Done()
		})
	})
	t.Cleanup(consumer.Wait)
	return r
}

func (r *realBus) must(err error) {
	if err != nil {
		r.t.Fatal(err)
	}
}

// awaitGone gives the stream a moment to delete what its consumer has finished.
func (r *realBus) awaitGone(notice string) {
	for until := time.Now().Add(testrun.Patience()); r.find(notice).Place != 0 && time.Now().Before(until); {
		time.Sleep(time.Millisecond)
	}
}

func (r *realBus) put(n events.Notice)       { r.must(r.bus.PutNotice(r.t.Context(), n)) }
func (r *realBus) wait(w events.Waiting)     { r.must(r.bus.PutWaiting(r.t.Context(), w)) }
func (r *realBus) remove(seq uint64)         { r.must(r.bus.DeleteRecord(r.t.Context(), seq)) }
func (r *realBus) deliver(d events.Delivery) { r.must(r.bus.PutDelivery(r.t.Context(), d)) }

func (r *realBus) replace(w events.Waiting, last uint64) (uint64, bool) {
	seq, err := r.bus.ReplaceWaiting(r.t.Context(), w, last)
	if !errors.Is(err, bus.ErrConflict) {
		r.must(err)
	}
	return seq, err == nil
}

func (r *realBus) find(notice string) outbox.Found {
	got, err := r.bus.FindNotice(r.t.Context(), notice)
	r.must(err)
	f := outbox.Found{Place: got.Queued, Delivery: got.Delivered}
	if got.Queued > 0 {
		f.Notice = got.Notice
	}
	if got.Record != nil {
		f.Record, f.Seq = &got.Record.Waiting, got.Record.Seq
	}
	return f
}

func (r *realBus) take() (h handed) {
	select {
	case h = <-r.tasks:
	case <-time.After(testrun.Patience()):
	}
	return h
}
