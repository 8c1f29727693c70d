package outbox

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A notice's age is the time for which it has been tried. Its record has that duration, and each mailer adds what it measures itself, by the
// monotonic clock. So no date ages a notice, and neither does a time in which no mailer runs. A record without an age counts as new.
//
// A notice gets its last attempt after a day. But suppose our password expires on Friday. If that attempt fails because of the mail server or
// our settings, the mail is tried for a week, whatever fails later.

// age is what a mailer knows of a notice's age.
type age struct {
	zeroAt   time.Time // when it was 0, by this mailer's own clock; the zero time: nothing has failed yet
	extended bool      // it still waits after its day
}

// atLeast records that the notice has some age by now, unless this mailer knows of a higher one.
func (a *age) atLeast(d time.Duration, now time.Time) {
	a.zeroAt = moment.Sooner(a.zeroAt, now.Add(-d))
}

// learnAge takes the age from a notice that has waited.
func (s *State) learnAge(r *row, w *events.Waited) {
	if w.Failure == "" {
		return
	}
	r.age.atLeast(w.Age.Duration(), s.now)
	r.age.extended = r.age.extended || w.Age.Duration() >= s.Timing.GiveUp
}

// ageAfter returns the age of a row whose attempt has just failed.
func (s *State) ageAfter(r *row, f *Failure) time.Duration {
	r.age.atLeast(0, s.now)
	triedFor := s.now.Sub(r.age.zeroAt)
	noMailWorks := !isChannel(r.to) && (f.Waits == events.ForServer || f.Fault == BadSettings)
	if noMailWorks && triedFor >= s.Timing.GiveUp {
		r.age.extended = true
	}
	return triedFor
}

// ageLimit returns at which age a row gets its last attempt.
func (s *State) ageLimit(r *row) time.Duration {
	if r.age.extended {
		return s.Timing.Extended
	}
	return s.Timing.GiveUp
}

// lastAttemptAt returns when a row that waits is tried for the last time; the zero time: it doesn't wait because of a failure.
func (s *State) lastAttemptAt(r *row) time.Time {
	if r.age.zeroAt.IsZero() {
		return s.removedAt(r)
	}
	return moment.Sooner(r.age.zeroAt.Add(s.ageLimit(r)), s.removedAt(r))
}
