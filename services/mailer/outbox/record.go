package outbox

import "github.com/dmonitor/dmonitor/pkg/events"

// Until a delivery is stored, it may be lost with the mailers that know of it, and then nobody sends the end.

// mostRecorded is how many deliveries that couldn't be stored are tried at a time, once the log answers again.
const mostRecorded = 16

// recorder has the deliveries that couldn't be stored. One of them is always being tried.
type recorder struct {
	unrecorded [][]events.Delivery
	recording  int
}

// record stores the delivery of a final row, and then releases the row if it is in hand.
func (s *State) record(r *row, all ...events.Delivery) {
	s.recordOr(r, all, func() {}, func() {})
}

// recordOr is record, and calls slow once if the log doesn't answer soon. Meanwhile another mailer may get the same notice, so it has to
// learn of the message in another way. ended is called once, when the log has answered or this mailer stops waiting for it.
func (s *State) recordOr(r *row, all []events.Delivery, slow, ended func()) {
	h, late := r.hand, new(alarm)
	r.recorded = true
	release := func() {
		if ended(); h != nil && r.hand == h {
			s.release(r)
		}
		h, ended = nil, func() {}
	}
	s.set(late, s.now.Add(s.Timing.Courtesy), func() {
		if slow(); !s.stopped.IsZero() {
			release()
		}
	})
	s.call(Record{all}, func(got Result) {
		if got.Outcome != Done {
			if late.place > 0 {
				slow()
			}
			s.do(note(Warning, r.story, "the notification to %s has ended, but that can't be recorded; trying again", r.to).because(got.Error))
			s.recording++
			s.recordLater(all)
		}
		s.unset(late)
		release()
	})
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
