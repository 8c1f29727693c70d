package batch

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
)

// Pauses are the times between the messages of a storm.
type Pauses struct {
	First, Longest time.Duration // each pause is twice as long as the one before
	Calm           time.Duration // the storm is over when nothing has come during a pause, and for so long after it
}

// DefaultPauses are those of every mailer outside tests.
var DefaultPauses = Pauses{First: 5 * time.Second, Longest: time.Minute, Calm: 10 * time.Second}

// The numbers of a storm.
const (
	Trickle  = 3   // hosts or alerts that are no storm yet
	NewNames = 5   // how often an alert with a new name doesn't wait
	MostHeld = 500 // notices in the message that ends a pause; further ones follow at once
)

// Storm is how much one recipient has lately got from one sender. Each mailer has its own, and they agree because they hear of each other's
// messages and records. The zero value knows of nothing.
type Storm struct {
	about   []string      // the first hosts or alerts
	pause   time.Duration // the present one; 0: it is no storm yet
	until   time.Time     // when that ends; zero: no message has begun
	held    bool          // something waits until then
	names   []string      // of the alerts so far, while new ones count
	skipped int           // alerts that went at once for their names
}

// advance lets time pass. A pause in which something has waited ends with a message, so the next pause begins at once.
func (s *Storm) advance(p Pauses, now time.Time) {
	if s.held && !now.Before(s.until) {
		s.held = false
		s.beginPause(p, s.until)
	}
	if !s.until.IsZero() && now.Sub(s.until) > p.Calm {
		*s = Storm{}
	}
}

func (s *Storm) beginPause(p Pauses, from time.Time) {
	s.pause = min(2*s.pause, p.Longest)
	s.until = from.Add(max(s.pause, p.First))
}

// Over reports whether the storm can be forgotten.
func (s *Storm) Over(p Pauses, now time.Time) bool {
	s.advance(p, now)
	return s.until.IsZero()
}

// Note counts a notice about a host or an alert. name is that of an alert which begins, and otherwise empty. It reports whether the notice
// goes at once because that name is new to the storm.
func (s *Storm) Note(p Pauses, about, name string, now time.Time) (isNew bool) {
	s.advance(p, now)
	if len(s.about) <= Trickle && !slices.Contains(s.about, about) {
		s.about = append(s.about, about)
	}
	if len(s.about) > Trickle {
		s.pause = max(s.pause, p.First)
	}
	if s.pause == 0 || !s.learn(name) { // Before it is a storm, a name stays new until its message begins.
		return false
	}
	s.skipped++
	return true
}

// learn adds a name, and reports whether it is new and still counts.
func (s *Storm) learn(name string) bool {
	if name == "" || s.skipped == NewNames || slices.Contains(s.names, name) {
		return false
	}
	s.names = append(s.names, name)
	return true
}

// Sent is Note for a notice whose message has begun, here or elsewhere.
func (s *Storm) Sent(p Pauses, about, name string, now time.Time) {
	s.Note(p, about, name, now)
	s.learn(name)
	if !now.Before(s.until) {
		s.beginPause(p, now)
	}
}

// Until returns until when a notice waits; the zero time: it is sent at once.
func (s *Storm) Until(p Pauses, now time.Time) time.Time {
	s.advance(p, now)
	if s.pause == 0 || !now.Before(s.until) {
		return time.Time{}
	}
	return s.until
}

// Held records that a notice waits until a moment, here or elsewhere. The earliest such moment ends the pause.
func (s *Storm) Held(p Pauses, until, now time.Time) {
	s.advance(p, now)
	if !until.After(now) {
		return
	}
	if s.held {
		until = moment.Earlier(until, s.until)
	}
	s.until, s.held = until, true
	s.pause = min(max(s.pause, p.First, until.Sub(now)), p.Longest)
}
