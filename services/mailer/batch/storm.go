package batch

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
)

// Pauses are the times between the messages of a storm.
type Pauses struct {
	First, Longest time.Duration // each pause is twice as long as the one before
	Calm           time.Duration // messages that are further apart than First and this don't add up to a storm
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
	until   time.Time     // when that ends, or First after the last message; zero: no message has begun
	held    []string      // the first two hosts or alerts that wait until then
	names   []string      // of the alerts so far, while new ones count
	skipped int           // alerts that went at once for their names
}

// advance lets time pass. A pause that has gathered several hosts or alerts ends with their message, and a longer one begins at once. So
// does a first pause that has gathered one: it is too short to tell whether more follow. Any other pause has saved nothing, and ends the storm.
func (s *Storm) advance(p Pauses, now time.Time) {
	isFirst := s.pause < 2*p.First
	goesOn := len(s.held) > 1 || isFirst && len(s.held) == 1
	if goesOn && !now.Before(s.until) {
		s.held = nil
		s.pause = min(2*s.pause, p.Longest)
		s.until = s.until.Add(s.pause)
	}
	if s.until.IsZero() || now.Before(s.until) {
		return
	}
	if s.pause > 0 || now.Sub(s.until) > p.Calm {
		*s = Storm{}
	}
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
	followsClosely := now.Before(s.until)
	if s.pause == 0 && len(s.about) > Trickle && followsClosely {
		s.pause = p.First
		s.until = now.Add(p.First)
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
	if s.pause == 0 {
		s.until = now.Add(p.First)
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

// Held records that a notice about a host or an alert waits until a moment, here or elsewhere. The earliest such moment ends the pause.
func (s *Storm) Held(p Pauses, about string, until, now time.Time) {
	s.advance(p, now)
	if !until.After(now) {
		return
	}
	if len(s.held) > 0 {
		until = moment.Earlier(until, s.until)
	}
	if len(s.held) < 2 && !slices.Contains(s.held, about) {
		s.held = append(s.held, about)
	}
	s.until = until
	s.pause = min(max(s.pause, p.First, until.Sub(now)), p.Longest)
}
