package sim

import (
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// ackWait is how long a consumer leaves a message with a process that no longer responds.
const ackWait = 20 * time.Second

// stores is what the leaders of the mailers' streams have. It knows no nodes and no faults. TestContract compares it with a real bus.
type stores struct {
	queue      consumer[events.Notice]
	records    []*stored[events.Waiting] // also those that were replaced or deleted; sequence n is records[n-1]
	waiting    map[string]uint64         // the sequence of each notice's record
	deliveries []stored[events.Delivery]
	delivered  map[string]int // where the last delivery of each notice is
	remarks    []stored[events.Remark]
	silences   []stored[events.Silence]

	queueIDs, recordIDs map[string]time.Time // the message ids that were accepted, and when
}

// stored is a message in a stream.
type stored[T any] struct {
	message  T
	at, gone time.Time
}

func newStores() stores {
	return stores{
		waiting: map[string]uint64{}, delivered: map[string]int{},
		queueIDs: map[string]time.Time{}, recordIDs: map[string]time.Time{},
	}
}

// once reports whether an id is new, and remembers it.
func once(ids map[string]time.Time, id string, now time.Time) bool {
	_, known := ids[id]
	if !known {
		ids[id] = now
	}
	return !known
}

func (s *stores) putNotice(n events.Notice, now time.Time) {
	if once(s.queueIDs, n.QueueID(), now) {
		s.queue.add(n, now)
	}
}

// putWaiting stores a record, once for each round.
func (s *stores) putWaiting(w events.Waiting, now time.Time) {
	if once(s.recordIDs, w.Notice.QueueID(), now) {
		s.replaceWaiting(w, s.waiting[w.Notice.ID], now)
	}
}

// replaceWaiting stores a record if the notice's last one has this sequence.
func (s *stores) replaceWaiting(w events.Waiting, last uint64, now time.Time) (seq uint64, ok bool) {
	if s.waiting[w.Notice.ID] != last {
		return 0, false
	}
	s.deleteRecord(last, now)
	s.records = append(s.records, &stored[events.Waiting]{w, now, never})
	s.waiting[w.Notice.ID] = uint64(len(s.records))
	return uint64(len(s.records)), true
}

func (s *stores) deleteRecord(seq uint64, now time.Time) {
	if seq > 0 && s.records[seq-1].gone.Equal(never) {
		s.records[seq-1].gone = now
		delete(s.waiting, s.records[seq-1].message.Notice.ID)
	}
}

func (s *stores) putDelivery(d events.Delivery, now time.Time) {
	const memory = 2 * time.Minute
	if i, ok := s.delivered[d.Notice]; !ok || s.deliveries[i].message.Outcome != d.Outcome || now.Sub(s.deliveries[i].at) > memory {
		s.delivered[d.Notice] = len(s.deliveries)
		s.deliveries = append(s.deliveries, stored[events.Delivery]{message: d, at: now})
	}
}

// putRemark stores a remark, and reports whether it is new.
func (s *stores) putRemark(r events.Remark, now time.Time) bool {
	if slices.ContainsFunc(s.remarks, func(x stored[events.Remark]) bool { return x.message.ID == r.ID }) {
		return false
	}
	s.remarks = append(s.remarks, stored[events.Remark]{message: r, at: now})
	return true
}

func (s *stores) findRecord(notice string, f *outbox.Found) {
	if f.Seq = s.waiting[notice]; f.Seq > 0 {
		f.Record = new(s.records[f.Seq-1].message)
	}
}

func (s *stores) findQueued(notice string, f *outbox.Found) {
	for _, j := range s.queue.jobs {
		if j.message.ID == notice {
			f.Place, f.Notice = j.seq, new(j.message)
		}
	}
}

func (s *stores) findDelivery(notice string, f *outbox.Found) {
	if i, ok := s.delivered[notice]; ok {
		f.Delivery = new(s.deliveries[i].message)
	}
}

// forgetQueued forgets the ids that a member can't know which started at a moment: those of older messages that are gone.
func (s *stores) forgetQueued(started time.Time) {
	maps.DeleteFunc(s.queueIDs, func(_ string, at time.Time) bool { return at.Before(started) })
	for _, j := range s.queue.jobs {
		once(s.queueIDs, j.message.QueueID(), j.stored)
	}
}

// forgetRecords does the same for the records.
func (s *stores) forgetRecords(started time.Time) {
	maps.DeleteFunc(s.recordIDs, func(_ string, at time.Time) bool { return at.Before(started) })
}

// consumer hands out each message until it is acknowledged.
type consumer[T any] struct {
	jobs []*job[T]
	seq  uint64
}

// job is a message that isn't acknowledged yet.
type job[T any] struct {
	message  T
	seq      uint64
	stored   time.Time
	attempts int
	due      time.Time // when it is handed out next
}

func (c *consumer[T]) add(m T, now time.Time) {
	c.seq++
	c.jobs = append(c.jobs, &job[T]{message: m, seq: c.seq, stored: now, due: now})
}

// take hands out the oldest message that is due; nil if none is.
func (c *consumer[T]) take(now time.Time) *job[T] {
	for _, j := range c.jobs {
		if !j.due.After(now) {
			j.attempts++
			j.due = now.Add(ackWait)
			return j
		}
	}
	return nil
}

// next returns when a message is due.
func (c *consumer[T]) next() time.Time {
	at := never
	for _, j := range c.jobs {
		at = earlier(at, j.due)
	}
	return at
}

// delay says when a message is handed out again. That gives it back, or asks for more time. Like ack, it works for whoever once had it.
func (c *consumer[T]) delay(seq uint64, until time.Time) {
	for _, j := range c.jobs {
		if j.seq == seq {
			j.due = until
		}
	}
}

func (c *consumer[T]) ack(seq uint64) {
	c.jobs = slices.DeleteFunc(c.jobs, func(j *job[T]) bool { return j.seq == seq })
}
