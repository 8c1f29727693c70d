package alert

import (
	"cmp"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// lead is how long the other arbiters leave an alert to the one that goes first.
	lead = 3 * time.Second
	// lazy is how long a repetition may stay in the journals only, so that many of them share one write.
	lazy     = time.Minute
	maxRetry = 4 * time.Second
	// maxLost is how many writes in a row an arbiter may lose before it lets the others go first.
	maxLost = 4
)

// Job is one write. It has a Record, an Outage or a Finding, to be stored if the last one has the sequence Last, or a Remark, to be stored
// unless the outage is acknowledged already.
type Job struct {
	ID      string
	Record  *Record
	Outage  *events.Outage
	Finding *events.Finding
	Remark  *events.Remark
	Last    uint64
	// Lacks is a file in inbound.d. The job fails unless the stored configuration certainly doesn't have it.
	Lacks string

	corrects bool // it follows from no report, so only from the newest record
}

// touch follows each change of an entry: it counts it, and plans its next job.
func (b *Book) touch(e *entry, first bool, now time.Time) {
	before := e.state
	e.place(now)
	e.state = judge(e.view.Marks)
	e.hear(before, now)
	b.count(e, before.first.At, now)
	b.enrol(e)
	at := now
	next, noticed := e.change(b.node, now)
	b.countEvent(e, noticed && next.Remark == nil, now)
	_, settles := e.settled()
	if !noticed {
		e.stopWaiting()
	} else if e.since.IsZero() {
		e.since = now
	}
	switch {
	case noticed || e.chore != nil || settles || e.unsaved() && e.mustBeShared():
	case e.unsaved():
		at = now.Add(lazy)
		if last := judge(e.stored.Marks).last; b.expiry(e, last) > 0 { // An arbiter that has missed the repetition must learn it in time.
			at = moment.Later(now, moment.Earlier(at, last.At.Add(b.expiry(e, last)/2)))
		}
	default:
		e.due, e.tries = time.Time{}, 0
		delete(b.waiting, e.view.ID)
		return
	}
	if !first {
		at = at.Add(lead)
	}
	b.plan(e, at, now)
}

// mustBeShared reports whether the unsaved reports of an entry matter to an arbiter that has missed them, although no event follows now.
func (e *entry) mustBeShared() bool {
	return e.seq == 0 || !e.view.Acked.Equal(e.stored.Acked) || !e.state.waiting.At.Equal(judge(e.stored.Marks).waiting.At)
}

// settled returns the ends that the record doesn't know yet.
func (e *entry) settled() (ends Record, some bool) {
	for _, s := range e.slots {
		switch {
		case s.open || s.foreign && e.state.on() || !s.at.After(e.view.ended(s.warning)):
		case s.warning:
			ends.Calmed, some = moment.Later(ends.Calmed, s.at), true
		default:
			ends.Done, some = moment.Later(ends.Done, s.at), true
		}
	}
	return ends, some
}

// plan has an entry's next job done at a time, or earlier.
func (b *Book) plan(e *entry, at, now time.Time) {
	e.due, b.waiting[e.view.ID] = moment.Sooner(e.due, at), e
	if !e.needsQueue(now) {
		return
	}
	e.working = true
	if s := e.owner; e.paid { // Otherwise a backlog would have all its records stored before its first event.
		s.begun = append(s.begun, e)
	} else {
		s.queue = append(s.queue, e)
	}
}

func (e *entry) needsQueue(now time.Time) bool { return !e.working && !e.due.After(now) }

// Next returns a job that is due. The caller does it, and then calls Done, Lost or Failed. Each alert has one job at a time. The source with
// the fewest jobs goes first, so that a flood delays no other one.
func (b *Book) Next(now time.Time) (Job, bool) {
	for {
		from := b.sourceWithFewestJobs()
		if from == nil {
			return Job{}, false
		}
		e := from.dequeue()
		if b.holds(e, now) { // It stays due, so the next Tick queues it again.
			e.stopWorking()
			continue
		}
		if job, ok := e.job(b.node, now); ok {
			job.ID = e.view.ID
			// Whether the write of a record wins or loses, the book has the newest record afterwards. If the write fails, or an event
			// comes first, Failed or learn takes that back.
			e.proven = job.Record != nil
			return job, true
		}
		// Nothing is left to write, for example because another arbiter was faster.
		e.stopWorking()
		e.due = time.Time{}
		b.touch(e, true, now)
	}
}

// sourceWithFewestJobs returns nil if no job is due. Of sources with equally many, it returns the first by name.
func (b *Book) sourceWithFewestJobs() (fewest *source) {
	for _, s := range b.sources {
		if s.jobs() == 0 {
			continue
		}
		if fewest == nil || s.goesBefore(fewest) {
			fewest = s
		}
	}
	return fewest
}

func (s *source) goesBefore(o *source) bool {
	return cmp.Or(cmp.Compare(s.jobs(), o.jobs()), s.compare(o.lane)) < 0
}

func (s *source) jobs() int { return len(s.begun) + len(s.queue) }

func (s *source) dequeue() *entry {
	from := &s.queue
	if len(s.begun) > 0 {
		from = &s.begun
	}
	e := (*from)[0]
	(*from)[0] = nil // The array must not keep an entry that the book forgets.
	*from = (*from)[1:]
	return e
}

// stopWorking notes that an entry has left its queue without a job. Until it gets one, another arbiter may store a newer record.
func (e *entry) stopWorking() {
	e.working = false
	e.proven = false
}

func (e *entry) job(by string, now time.Time) (Job, bool) {
	if e.unsaved() {
		saved := *e
		if e.proven { // Repetitions that never pause must not keep the events waiting.
			saved.view, saved.state = e.stored, judge(e.stored.Marks)
			if job, ok := saved.event(by); ok {
				return job, true
			}
		}
		return Job{Record: new(e.view), Last: e.seq}, true
	}
	if job, ok := e.change(by, now); ok && job.corrects && !e.proven {
		return Job{Record: new(e.view), Last: e.seq}, true
	} else if ok {
		return job, true
	}
	switch ends, settles := e.settled(); {
	case e.chore != nil:
		job := Job{Record: new(e.view.merged(Record{Marks: []Mark{*e.chore}})), Last: e.seq}
		if e.chore.Action == Close {
			job.Lacks = e.view.Sender
		}
		return job, true
	case settles:
		return Job{Record: new(e.view.merged(ends)), Last: e.seq}, true
	}
	return Job{}, false
}

// Done records that a job has been written with a sequence.
func (b *Book) Done(job Job, seq uint64, now time.Time) {
	job.Last = seq
	b.finish(job, true, now)
}

// Lost records that another write was first. The job has what the leader has instead, with its sequence in Last: an Outage or a Finding with
// only its check, or a Record with only its id, if there is nothing.
func (b *Book) Lost(job Job, now time.Time) { b.finish(job, false, now) }

func (b *Book) finish(job Job, won bool, now time.Time) {
	e := b.entries[job.ID]
	b.moved = now
	switch {
	case job.Record != nil:
		if !won || job.Last > e.seq {
			e.store(*job.Record, job.Last)
		}
	case job.Outage != nil:
		e.adopt(outageSlot(job.Outage, job.Last), won)
	case job.Finding != nil:
		e.adopt(findingSlot(job.Finding, job.Last), won)
	default:
		e.view = e.view.merged(Record{Acked: job.Remark.Time})
	}
	e.working, e.due = false, (time.Time{})
	if won {
		e.tries = 0
	} else {
		e.tries++
	}
	b.touch(e, won || e.tries < maxLost, now)
	e.proven = e.proven && e.working
}

// adopt follows the leader even if it has less than this arbiter knew: logs forget.
func (e *entry) adopt(s slot, won bool) {
	if !won || s.seq > e.slot(s.check, s.warning).seq {
		e.put(s)
	}
}

// Failed records that a job has failed, or that its outcome is unknown.
func (b *Book) Failed(job Job, now time.Time) {
	e := b.entries[job.ID]
	e.working, e.proven, e.paid, e.chore = false, false, false, nil
	e.due = now.Add(moment.Doubled(time.Second, e.tries, maxRetry))
	b.waiting[job.ID] = e
	e.tries++
	if !e.since.IsZero() {
		e.failures.add(now)
	}
	if job.Outage != nil {
		b.log.add(now)
	}
}
