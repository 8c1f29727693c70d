package backtester

import (
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// bus has what the one mailer may ask about. It answers at once, and never fails. The mailer has heard everything, so it has nothing to read.
type bus struct {
	count     uint64                          // for sequences and ids
	log       map[events.Check][]outbox.Event // the events of each check
	queue     map[string]*outbox.Task         // by notice, with its latest task
	tasks     map[uint64]string               // the notices of the tasks that the mailer holds
	records   map[string]outbox.Found         // by notice
	recordAt  map[uint64]string               // the notices of the records, by sequence
	delivered map[string]*events.Delivery     // by notice
}

func newBus() bus {
	return bus{
		log: map[events.Check][]outbox.Event{}, queue: map[string]*outbox.Task{}, tasks: map[uint64]string{},
		records: map[string]outbox.Found{}, recordAt: map[uint64]string{}, delivered: map[string]*events.Delivery{},
	}
}

func (b *bus) nextID() uint64 {
	b.count++
	return b.count
}

// carryOut does what an effect says. Those that aren't listed only read, or write what nobody here reads.
func (w *world) carryOut(e outbox.Effect) {
	result := outbox.Result{ID: e.ID, Outcome: outbox.Done}
	switch a := e.Do.(type) {
	case outbox.Queue:
		w.enqueue(&a.Notice)
	case outbox.GiveBack:
		w.giveBack(a)
	case outbox.Ack:
		w.ack(a.Task)
	case outbox.Store:
		result.Seq, result.Outcome = w.store(&a)
	case outbox.Delete:
		delete(w.records, w.recordAt[a.Seq])
		delete(w.recordAt, a.Seq)
	case outbox.Record:
		w.record(a.Deliveries)
	case outbox.Remark:
		w.noteRemark(&a.Remark)
	case outbox.Find:
		result.Events, result.Found = w.eventsFor(&a), w.find(a.Notices)
	case outbox.RunCheck:
		w.give(outbox.Voted{ID: e.ID, Node: node, Vote: w.vote(a.Run.Check)})
	case outbox.Send:
		w.arrive(a.Items)
	case outbox.Note:
		if a.Level == outbox.Error { // Otherwise the run would say that nobody is notified, and not why.
			w.err = fmt.Errorf("%s: %s: %s", a.Check, a.Text, a.Error)
		}
	}
	if e.ID != 0 {
		w.give(result)
	}
}

func (w *world) commit(o *events.Outage) {
	e := outbox.Event{Outage: o, Seq: w.nextID(), Stored: w.now}
	w.log[o.Check] = append(w.log[o.Check], e)
	w.give(outbox.Committed{Event: e})
}

func (w *world) enqueue(n *events.Notice) {
	if w.queue[n.ID] == nil {
		task := &outbox.Task{Notice: *n, Queued: w.now, Place: w.nextID()}
		w.queue[n.ID] = task
		w.handOut(task, 0)
	}
}

func (w *world) handOut(task *outbox.Task, delay time.Duration) {
	w.at(w.now.Add(delay), func() {
		task.ID = w.nextID()
		task.Attempt++
		w.tasks[task.ID] = task.Notice.ID
		w.give(*task)
	})
}

func (w *world) giveBack(a outbox.GiveBack) {
	if task := w.queue[w.tasks[a.Task]]; task != nil {
		delete(w.tasks, a.Task)
		w.handOut(task, max(a.Delay, time.Millisecond))
	}
}

func (b *bus) ack(task uint64) {
	delete(b.queue, b.tasks[task])
	delete(b.tasks, task)
}

func (b *bus) store(a *outbox.Store) (seq uint64, _ outbox.Outcome) {
	notice := a.Waiting.Notice.ID
	old := b.records[notice].Seq
	if a.Task == 0 && old != a.Expect {
		return 0, outbox.Refused
	}
	seq = b.nextID()
	delete(b.recordAt, old)
	b.recordAt[seq] = notice
	b.records[notice] = outbox.Found{Record: &a.Waiting, Seq: seq}
	b.ack(a.Task)
	return seq, outbox.Done
}

func (w *world) record(all []events.Delivery) {
	for i := range all {
		d := &all[i]
		if o := w.byID[d.Outage]; o != nil && w.delivered[d.Notice] == nil {
			w.delivered[d.Notice] = d
			o.notices = append(o.notices, d.Notice)
		}
	}
}

// forget drops the deliveries of an outage.
func (b *bus) forget(o *outage) {
	for _, notice := range o.notices {
		delete(b.delivered, notice)
	}
	o.notices = nil
}

// eventsFor returns the events that a Find asks for.
func (b *bus) eventsFor(f *outbox.Find) (found []outbox.Event) {
	log := b.log[f.Check]
	if len(log) == 0 {
		return nil
	}
	if !f.Since.IsZero() {
		first, _ := slices.BinarySearchFunc(log, f.Since, func(e outbox.Event, at time.Time) int { return e.Stored.Compare(at) })
		found = slices.Clone(log[first:])
	}
	return append(found, log[len(log)-1])
}

func (b *bus) find(notices []string) []outbox.Found {
	all := make([]outbox.Found, len(notices))
	for i, notice := range notices {
		all[i] = b.records[notice]
		all[i].Delivery = b.delivered[notice]
		if task := b.queue[notice]; task != nil {
			all[i].Place, all[i].Notice = task.Place, &task.Notice
		}
	}
	return all
}
