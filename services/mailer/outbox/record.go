package outbox

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Until a delivery is stored, it may be lost with the mailers that know of it. Then nobody sends the end of a beginning, and an end is sent
// again. So each mailer that has heard a delivery sees to it that the log has it.

// mostRecorded is how many deliveries that couldn't be stored are tried at a time, once the log answers again.
const mostRecorded = 16

// recorder has the deliveries that couldn't be stored. One of them is always being tried.
type recorder struct {
	unrecorded [][]events.Delivery
	recording  int
	hearsay    []hearsay // the oldest first
}

// hearsay is a row whose delivery was heard.
type hearsay struct {
	row *row
	at  time.Time
}

func (r *row) markLogged() { r.logged, r.heard = true, nil }

// hearDelivery keeps a delivery that another mailer has offered to the log.
func (s *State) hearDelivery(r *row, d *events.Delivery) {
	if !r.logged && (r.heard == nil || r.heard.Outcome != events.Sent) {
		r.heard, s.hearsay = d, append(s.hearsay, hearsay{r, s.now})
	}
}

// doubtRecordsOf brings the next reading of the logs forward, if a mailer that has started or reconnected was heard recording. It may
// have died in the middle of that, and is about to get its task again.
func (s *State) doubtRecordsOf(node string) {
	soon := s.now.Add(s.Timing.Courtesy)
	if s.reread.at.After(soon) && slices.ContainsFunc(s.hearsay, func(h hearsay) bool { return h.row.heard != nil && h.row.heard.By == node }) {
		s.set(&s.reread, soon, s.readLogs)
	}
}

// recordHeard stores the deliveries that were heard up to a moment, and that a later reading of the log lacks.
func (s *State) recordHeard(until time.Time) {
	before := len(s.unrecorded)
	for len(s.hearsay) > 0 && !s.hearsay[0].at.After(until) {
		if r := s.hearsay[0].row; r.heard != nil {
			s.unrecorded = append(s.unrecorded, []events.Delivery{*r.heard})
			r.markLogged()
		}
		s.hearsay = s.hearsay[1:]
	}
	if len(s.unrecorded) > before && s.recording == 0 {
		s.recording++
		s.recordNext(1)
	}
}

// record stores the delivery of a final row, and then releases the row if it is in hand.
func (s *State) record(r *row, all ...events.Delivery) {
	s.recordOr(r, all, func() {}, func() {})
}

// recordOr is record, and calls slow once if the log doesn't answer soon. Meanwhile another mailer may get the same notice, so it has to
// learn of the message in another way. ended is called once, when the log has answered or this mailer stops waiting for it.
func (s *State) recordOr(r *row, all []events.Delivery, slow, ended func()) {
	h, late, began := r.hand, new(alarm), s.now
	r.markLogged()
	release := func() {
		ended()
		if h != nil && r.hand == h {
			s.release(r)
		}
		h, ended = nil, func() {}
	}
	var isLate func()
	isLate = func() {
		if until := moment.Later(began, s.wrote).Add(s.Timing.Claim / 2); s.isBusy() && s.now.Before(until) && s.stopped.IsZero() {
			s.set(late, until, isLate) // It only waits behind others.
			return
		}
		slow()
		if !s.stopped.IsZero() {
			release()
		}
	}
	s.set(late, began.Add(s.Timing.Courtesy), isLate)
	if h != nil {
		h.hurry = func() {
			if late.place > 0 && s.stopped.IsZero() {
				s.set(late, began.Add(s.Timing.Courtesy/8), isLate)
			}
		}
	}
	s.call(Record{all}, func(got Result) {
		if got.Outcome != Done {
			if late.place > 0 {
				slow()
			}
			s.do(note(Warning, r.story, "the notification to %s has ended, but that can't be recorded; trying again", r.to).because(got.Error))
			s.recording++
			s.recordLater(all)
		} else {
			s.wrote = s.now
		}
		s.unset(late)
		release()
	})
}

// dropRecord deletes the record of a final row. If a turn has ended its pause, the log of deliveries has to learn that first.
func (s *State) dropRecord(r *row, f Found) {
	drop := func() { s.call(Delete{f.Seq}, func(Result) {}) }
	wasPaused := f.Record.Storm || r.waits.storm
	if f.Delivery != nil || !r.byTurn() || !wasPaused {
		drop()
		return
	}
	s.call(Record{[]events.Delivery{s.deliveryOf(r, events.Sent, 1, r.answer)}}, func(got Result) {
		if got.Outcome == Done { // Otherwise the next reading finds the record again.
			r.markLogged()
			drop()
		}
	})
}

// hurryRecords waits less for the log where a later notice follows an unrecorded one. Its repetition would come after that.
func hurryRecords(t *topic) {
	for _, r := range t.rows {
		if h := r.hand; h != nil && h.hurry != nil &&
			slices.ContainsFunc(t.rows, func(l *row) bool { return l.key == r.key && l.story.place > r.story.place }) {
			h.hurry()
			h.hurry = nil
		}
	}
}

// recordLater ends an attempt that has failed, after a pause.
func (s *State) recordLater(all []events.Delivery) {
	if s.now.Sub(all[0].Time) < keep {
		s.unrecorded = append(s.unrecorded, all)
	}
	s.after(s.Timing.retry(), func() { s.recordNext(1) })
}

// recordNext ends an attempt, and begins others until so many are under way.
func (s *State) recordNext(most int) {
	for s.recording--; s.recording < most && len(s.unrecorded) > 0; s.recording++ {
		all := s.unrecorded[0]
		s.unrecorded = s.unrecorded[1:]
		s.call(Record{all}, func(got Result) {
			if got.Outcome == Done {
				s.recordNext(mostRecorded)
			} else {
				s.recordLater(all)
			}
		})
	}
}
