package outbox

import (
	"fmt"
	"maps"
	"slices"
	"sort"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// ackWait is how long the bus waits for a mailer that has died or is frozen.
const ackWait = 20 * second

// bus has the streams. Without a majority they can be read, but not changed, and their leaders don't answer.
type bus struct {
	noMajority bool
	noConsumer bool  // nobody is handed events
	taker      *node // gets new tasks; nil: the first one that runs
	count      uint64

	log        []Event
	logOf      map[topicKey][]Event
	logged     map[string]bool // the ids of events and remarks
	unhanded   []Event
	handed     map[uint64]handOver
	remarks    []events.Remark
	remarksOf  map[events.Check][]events.Remark
	silences   map[string]events.Silence
	deliveries []events.Delivery
	delivered  map[string]events.Delivery

	ids      map[string]bool // that the queue and the records accept no more
	queue    map[string]*entry
	untaken  []*entry
	tasks    map[uint64]*entry
	records  map[string]Found
	recordAt map[uint64]string
}

type handOver struct {
	Event
	to *node
}

// entry is a notice in the queue, with its latest task.
type entry struct {
	Task
	holder *node
}

func newBus() bus {
	return bus{
		logOf: map[topicKey][]Event{}, logged: map[string]bool{}, handed: map[uint64]handOver{}, remarksOf: map[events.Check][]events.Remark{},
		silences: map[string]events.Silence{}, delivered: map[string]events.Delivery{}, ids: map[string]bool{}, queue: map[string]*entry{},
		tasks: map[uint64]*entry{}, records: map[string]Found{}, recordAt: map[uint64]string{},
	}
}

func (w *world) commit(e Event) {
	e.Seq, e.Stored = uint64(len(w.log)+1), w.now
	w.log, w.logOf[e.key()], w.logged[e.told().ID] = append(w.log, e), append(w.logOf[e.key()], e), true
	w.unhanded = append(w.unhanded, e)
	w.tell(Committed{Event: e})
	w.run()
}

// handOut gives the next task or event to a mailer, and reports whether it did. The last mailer gets the events.
func (w *world) handOut() bool {
	if w.noMajority || len(w.untaken) == 0 && (len(w.unhanded) == 0 || w.noConsumer) {
		return false
	}
	ready := slices.DeleteFunc(slices.Clone(w.nodes), func(n *node) bool { return !n.runs() || !n.stopped.IsZero() })
	if len(ready) == 0 {
		return false
	}
	if w.count++; len(w.untaken) == 0 {
		h := handOver{w.unhanded[0], ready[len(ready)-1]}
		w.unhanded, w.handed[w.count] = w.unhanded[1:], h
		h.to.give(Handed{ID: w.count, Event: h.Event, Catalog: w.catalog})
		return true
	}
	e := w.untaken[0]
	if w.untaken = w.untaken[1:]; w.queue[e.Notice.ID] != e {
		w.todo = append(w.todo, func() {})
		return true
	}
	e.holder = ready[(max(slices.Index(ready, w.taker), 0)+e.Attempt)%len(ready)]
	e.ID, e.Attempt, e.NoRoute, w.tasks[w.count] = w.count, e.Attempt+1, e.holder.lacks == e.Recipient, e
	e.holder.give(e.Task)
	return true
}

func (w *world) holds(task uint64) bool {
	e := w.tasks[task]
	return e != nil && e.ID == task && e.holder != nil && w.queue[e.Notice.ID] == e
}

func (w *world) giveBack(task uint64, delay time.Duration) {
	if e := w.tasks[task]; w.holds(task) {
		e.holder = nil
		w.after(delay, func() { w.untaken = append(w.untaken, e) })
	}
}

// takeAway gives to others what a mailer has.
func (w *world) takeAway(n *node) {
	for _, id := range slices.Sorted(maps.Keys(w.tasks)) {
		if w.tasks[id].holder == n {
			w.giveBack(id, 0)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(w.handed)) {
		if h := w.handed[id]; h.to == n {
			w.unhanded = append(w.unhanded, h.Event)
			delete(w.handed, id)
		}
	}
}

func (w *world) enqueue(n events.Notice) {
	w.tell(Queued{n})
	if id := fmt.Sprint(n.ID, " queued ", roundOf(&n)); !w.ids[id] && !w.noMajority {
		w.count++
		e := &entry{Notice: n, Queued: w.now, Place: w.count}
		w.ids[id], w.queue[n.ID], w.untaken = true, e, append(w.untaken, e)
	}
}

func (w *world) ack(task uint64) {
	if e := w.tasks[task]; e != nil && w.queue[e.Notice.ID] == e {
		delete(w.queue, e.Notice.ID)
	}
	delete(w.tasks, task)
}

func (w *world) store(a Store, r *Result) {
	n := &a.Waiting.Notice
	if a.Task != 0 && !w.holds(a.Task) {
		r.Outcome = Refused
		return
	}
	w.tell(Waits{Waiting: a.Waiting})
	if w.noRoom != nil && w.noRoom(a) {
		*r = Result{Error: "full", Rejected: true, Full: true}
		return
	}
	if a.Task == 0 && w.records[n.ID].Seq != a.Expect {
		r.Outcome = Refused
		return
	}
	if id := fmt.Sprint(n.ID, " stored ", roundOf(n)); a.Task == 0 || !w.ids[id] {
		w.count++
		delete(w.recordAt, w.records[n.ID].Seq)
		w.ids[id], w.records[n.ID], w.recordAt[w.count], r.Seq = true, Found{Record: &a.Waiting, Seq: w.count}, n.ID, w.count
	}
	w.ack(a.Task)
}

func (w *world) putRemark(r events.Remark) {
	if !w.logged[r.ID] {
		w.logged[r.ID], w.remarks, w.remarksOf[r.Check] = true, append(w.remarks, r), append(w.remarksOf[r.Check], r)
		w.tell(Remarked{Remark: r})
	}
}

// nonsense replaces the texts of the deliveries and remarks that mailers store, so each test fails if its decision rests on their words.
const nonsense = "gorble wump"

func garbled(d events.Delivery) events.Delivery {
	isReference := isChannel(d.Recipient) && d.Outcome == events.Sent && d.Code == "plain"
	if !isReference {
		d.Answer = nonsense
	}
	return d
}

func (w *world) record(d events.Delivery) {
	w.tell(Delivered{Delivery: d})
	if _, known := w.delivered[d.Notice]; !known && !w.noMajority {
		w.delivered[d.Notice], w.deliveries = d, append(w.deliveries, d)
	}
}

// since returns the end of a log.
func since[T any](log []T, from time.Time, at func(T) time.Time) []T {
	return log[sort.Search(len(log), func(i int) bool { return !at(log[i]).Before(from) }):]
}

func storedAt(e Event) time.Time           { return e.Stored }
func remarkedAt(r events.Remark) time.Time { return r.Time }

func (w *world) find(a Find, r *Result) {
	if all := w.logOf[topicKey{check: a.Check, trouble: a.Trouble}]; len(all) > 0 {
		if !a.Since.IsZero() {
			r.Events = slices.Clone(since(all, a.Since, storedAt))
		}
		r.Events = append(r.Events, all[len(all)-1])
	}
	r.Remarks = since(w.remarksOf[a.Check], a.Remarks, remarkedAt)
	for _, id := range a.Notices {
		f := w.records[id]
		if e := w.queue[id]; e != nil {
			f.Place, f.Notice = e.Place, &e.Notice
		}
		if d, ok := w.delivered[id]; ok {
			f.Delivery = &d
		}
		r.Found = append(r.Found, f)
	}
}

func (n *node) readEvents(a ReadEvents) {
	w := n.w
	for _, e := range w.log {
		if (e.Trouble != nil || a.Last) && e.Seq == w.logOf[e.key()][len(w.logOf[e.key()])-1].Seq {
			n.give(Committed{e, true})
		}
	}
	for _, e := range since(w.log, a.Since, storedAt) {
		if e.Outage != nil {
			n.give(Committed{e, true})
		}
	}
}

func (n *node) readRest(a ReadRest) {
	w := n.w
	for _, s := range w.silences {
		n.give(Silenced{s})
	}
	for _, r := range since(w.remarks, a.Since, remarkedAt) {
		n.give(Remarked{r, true})
	}
	for _, d := range since(w.deliveries, a.Since, func(d events.Delivery) time.Time { return d.Time }) {
		n.give(Delivered{d, true})
	}
	if a.Records != NoRecords && a.Records != len(w.records) {
		for _, seq := range slices.Sorted(maps.Keys(w.recordAt)) {
			n.give(Waits{*w.records[w.recordAt[seq]].Record, true})
		}
	}
}

// needsMajority reports whether an effect fails without one.
func needsMajority(a Action) bool {
	switch a := a.(type) {
	case Queue, Store, Delete, Ack, Record, Remark, Probe:
		return true
	case Find:
		return len(a.Notices) > 0
	default:
		return false
	}
}

// perform does what an effect other than Send says.
func (n *node) perform(e Effect) Result {
	w, r := n.w, Result{Outcome: Done}
	switch a := e.Do.(type) { // The other mailers hear these even if no stream stores them.
	case Queue:
		w.enqueue(a.Notice)
	case Record:
		for _, d := range a.Deliveries {
			w.record(garbled(d))
		}
	}
	if w.noMajority && needsMajority(e.Do) {
		return Result{Error: "no majority"}
	}
	switch a := e.Do.(type) {
	case Store:
		w.store(a, &r)
	case Delete:
		delete(w.records, w.recordAt[a.Seq])
		delete(w.recordAt, a.Seq)
	case Ack:
		w.ack(a.Task)
	case GiveBack:
		w.giveBack(a.Task, a.Delay)
	case Remark:
		a.Remark.Reason = nonsense
		w.putRemark(a.Remark)
	case Find:
		w.find(a, &r)
	case ReadEvents:
		n.readEvents(a)
	case ReadRest:
		n.readRest(a)
	case Handled:
		if h, ok := w.handed[a.ID]; ok && a.Error != "" {
			w.after(second, func() { w.unhanded = append(w.unhanded, h.Event) })
		}
		delete(w.handed, a.ID)
	case Journal:
		if a.Replace {
			n.disk = nil
		}
		n.disk = append(n.disk, a.Told...)
	case Publish:
		w.publish(a.Message)
	case RunCheck:
		for _, name := range a.Nodes {
			n.give(Voted{e.ID, name, map[bool]events.Vote{true: events.Down, false: events.Up}[w.broken[a.Run.Check]]})
		}
	case Report:
		w.problems[a.Key] = a.Problem != nil
	}
	return r
}

func (w *world) publish(m events.Message) {
	if _, err := events.Encode(m); err != nil {
		w.t.Fatalf("%+v: %v", m, err)
	}
	switch m := m.(type) {
	case *events.Told:
		w.tell(Told{*m})
	case *events.ToldAsk:
		w.tell(Asked{*m})
	case *events.Uncommitted:
		w.tell(Uncommitted{*m})
	}
}
