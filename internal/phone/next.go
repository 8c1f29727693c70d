package phone

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Need is a notification for which a phone has to ring.
type Need struct {
	Outages []Outage
	Test    bool
	Call    string // the call that it has joined; empty: none yet

	NewID  string        // for a new call
	Page   string        // see Call.Page
	Limit  int           // calls in an hour
	Gather time.Duration // how long a new call waits for more outages
}

// Action is what to do next for a Need.
type Action int

// The actions.
const (
	Wait   Action = iota // for more outages, or for the node that dials
	Dial                 // place the call; only after the log is stored
	Search               // ask Twilio whether it has accepted the call: its reply was lost
	Ask                  // ask Twilio for the call's status
	Done                 // the call was answered or missed, or nobody will find out
	Refuse               // the limit is reached
)

// Step is an action, and the call that it is about.
type Step struct {
	Action Action
	Call   Call
	Other  bool // the call is about something else, and has to end first
}

// Next returns the next step for a need, and the log as it must be stored before that step.
func (l Log) Next(n Need, now time.Time) (Log, Step) {
	l = l.tidied(now)
	for _, c := range slices.Backward(l.Calls) {
		if c.ID == n.Call || c.takes(n, now) {
			c.add(n.Outages)
			step := c.next(now)
			if c.Dialed.IsZero() && now.Sub(c.Begun) >= n.Gather {
				c.Dialed, c.Page, step = now, n.Page, Dial
			}
			return l.With(c), Step{Action: step, Call: c}
		}
	}
	if !l.FullUntil(n.Limit, n.Test, now).IsZero() {
		return l, Step{Action: Refuse}
	}
	for _, c := range l.Calls {
		if c.underWay(now) {
			step := c.next(now)
			if step == Done {
				step = Ask
			}
			return l, Step{step, c, true}
		}
	}
	c := Call{ID: n.NewID, Test: n.Test, Begun: now}
	c.add(n.Outages)
	return l.With(c), Step{Action: Wait, Call: c}
}

// takes reports whether a need gets no call of its own, because of this one. Each node sends a test, and one call is enough.
func (c *Call) takes(n Need, now time.Time) bool {
	switch {
	case c.Test != n.Test:
		return false
	case c.Test || c.Dialed.IsZero():
		return c.underWay(now)
	default:
		return now.Sub(c.Dialed) < longest && !slices.ContainsFunc(n.Outages, func(o Outage) bool { return o.Since.Sub(c.Newest) > storm })
	}
}

// add adds outages. The voice names them unless the call is dialed already.
func (c *Call) add(outages []Outage) {
	c.Outages = slices.Clone(c.Outages)
	for _, o := range outages {
		if len(c.Outages) < events.MaxBundled && !slices.ContainsFunc(c.Outages, func(has Outage) bool { return has.ID == o.ID }) {
			c.Outages = append(c.Outages, o)
		}
		if c.Dialed.IsZero() {
			c.Named, c.Newest = len(c.Outages), moment.Later(c.Newest, o.Since)
		}
	}
}

func (c *Call) next(now time.Time) Action {
	switch age := now.Sub(c.Dialed); {
	case c.Dialed.IsZero(), c.SID == "" && age < searchAfter:
		return Wait
	case c.SID == "":
		return Search
	case c.Status.Answered(), c.Status.Missed(), age >= longest:
		return Done
	default:
		return Ask
	}
}

// Outcome says what became of a call, for the history of some of its outages.
func (c *Call) Outcome(of []Outage) string {
	text := "the call at " + c.Dialed.UTC().Format("15:04:05 UTC")
	switch {
	case c.Status.Answered():
		text += " was answered, perhaps by a mailbox"
	case c.Status == "no-answer":
		text = "nobody answered " + text
	case c.Status == "busy":
		text += " was declined, or the line was busy"
	case c.Status.Missed():
		text += " did not get through; Twilio's console has the reason"
	default:
		text += " was placed; Twilio has not said whether it was answered"
	}
	named := func(o Outage) bool {
		return slices.ContainsFunc(c.Outages[:c.Named], func(has Outage) bool { return has.ID == o.ID })
	}
	if len(of) > 0 && !slices.ContainsFunc(of, named) {
		return "no second call for the same storm: " + text
	}
	return text
}

// NoCall is the reply that is stored for a notification for which no phone rings.
const NoCall = "no call: the phone rings only while something is down and not acknowledged"
