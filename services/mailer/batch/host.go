package batch

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Waits are how long a notice may wait for those about other checks of its host.
type Waits struct {
	Follow  time.Duration // after the first outage of the host: then people get the result of all its checks
	Recover time.Duration // after the first recovery, for the others
	Settle  time.Duration // after the last recovery: the notices about the others may still be on their way
}

// DefaultWaits are the durations of every mailer outside tests. Follow is longer than a check run with the default timeout.
var DefaultWaits = Waits{Follow: 15 * time.Second, Recover: 30 * time.Second, Settle: 2 * time.Second}

// OfServer returns the waits for the hosts of a dead server. They have more notices than one host, and those take longer to store.
func (w Waits) OfServer() Waits {
	return Waits{Follow: w.Follow * 4 / 3, Recover: w.Recover, Settle: w.Settle * 5 / 2}
}

// together is how far apart outages of one host may begin that probably have one cause.
const together = time.Minute

// Sibling is an outage of another check of the same host, of which the same recipient was notified.
type Sibling struct {
	Check          events.Check
	Outage         string
	Opened, Closed time.Time // Closed is zero while it is open
}

// before reports whether an outage began before another one. Equal times are ordered by the outages' ids, so that two notices never
// wait for each other.
func (s Sibling) before(o events.Outage) bool {
	return s.Opened.Before(o.Opened) || s.Opened.Equal(o.Opened) && s.Outage < o.Outage
}

// Until returns until when the notice of an event waits for those about other checks of the host; the zero time: it is sent at once.
//
//   - The first outage of a host is sent at once. Others that follow within Follow wait until Follow is over.
//   - The end of an outage waits until the outages have ended that began with it, but for Recover at most. After the last one it
//     waits for Settle.
//
// What is older than that doesn't wait, whatever the clocks say.
func (w Waits) Until(o events.Outage, others []Sibling, now time.Time) time.Time {
	var until time.Time
	switch o.Event {
	case events.Opened:
		if before := w.Before(o, others); len(before) > 0 {
			until = moment.Earlier(before[0].Opened.Add(w.Follow), now.Add(w.Follow))
		}
	case events.Closed:
		first, open, ended := o.Time, false, false
		for _, s := range others {
			switch {
			case s.Opened.Sub(o.Opened).Abs() > together:
			case s.Closed.IsZero():
				open = true
			case o.Time.Sub(s.Closed).Abs() < w.Recover:
				ended, first = true, moment.Earlier(first, s.Closed)
			}
		}
		switch {
		case open:
			until = moment.Earlier(first.Add(w.Recover), now.Add(w.Recover))
		case ended && now.Sub(o.Time) < w.Recover:
			until = now.Add(w.Settle)
		}
	}
	if !until.After(now) {
		return time.Time{}
	}
	return until
}

// Late returns until when an escalation or a reminder waits for those about other checks of the host; the zero time: it is sent at once.
// They become due at about the same time, on any mailer. So it waits for Settle, or until Follow after the last message about the host.
func (w Waits) Late(others []Sibling, last, now time.Time) time.Time {
	if !slices.ContainsFunc(others, func(s Sibling) bool { return s.Closed.IsZero() }) {
		return time.Time{}
	}
	if until := moment.Earlier(last, now).Add(w.Follow); until.After(now.Add(w.Settle)) {
		return until
	}
	return now.Add(w.Settle)
}

// Before returns the outages that began less than Follow before another one, in that order.
func (w Waits) Before(o events.Outage, others []Sibling) (before []Sibling) {
	for _, s := range others {
		if s.before(o) && o.Opened.Sub(s.Opened) < w.Follow {
			before = append(before, s)
		}
	}
	slices.SortStableFunc(before, func(a, b Sibling) int { return a.Opened.Compare(b.Opened) })
	return before
}
