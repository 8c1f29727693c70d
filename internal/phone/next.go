package phone

import (
	"slices"
	"strings"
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
	Later                // the call for the rest of a storm isn't due; ask again with what is still down and not acknowledged
)

// Step is an action, and the call that it is about.
type Step struct {
	Action Action
	Call   Call
	Other  bool // the call doesn't name the need's outages, and has to end first
}

// Next returns the next step for a need, and the log as it must be stored before that step.
func (l Log) Next(n Need, now time.Time) (Log, Step) {
	l = l.tidied(now)
	for _, c := range l.Calls {
		if !n.Test && c.Status.Answered() && (c.ID == n.Call || now.Sub(c.Dialed) < longest) {
			if n.Outages = c.unnamed(n.Outages); len(n.Outages) == 0 {
				return l, Step{Action: Done, Call: c}
			}
		}
	}
	var due time.Time
	for _, c := range slices.Backward(l.Calls) {
		if c.ID != n.Call && !c.takes(n, now) {
			continue
		}
		if step, ok := c.join(n, now); ok {
			return l.With(step.Call), step
		}
		due = now.Add(restGathers * n.Gather)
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
	c := Call{ID: n.NewID, Test: n.Test, Begun: now, Due: due}
	c.add(n.Outages)
	return l.With(c), Step{Action: c.next(now), Call: c}
}

// join adds a need to the call, and returns the next step. It fails if the call is over, wasn't missed, and hasn't named all outages.
func (c Call) join(n Need, now time.Time) (step Step, ok bool) {
	c.add(n.Outages)
	action := c.next(now)
	switch {
	case c.Dialed.IsZero() && action == Wait && now.Sub(c.Begun) >= n.Gather:
		c.Dialed, c.Page, action = now, n.Page, Dial
	case action == Done && !c.Status.Missed() && len(c.unnamed(n.Outages)) > 0:
		return Step{Ask, c, true}, c.underWay(now) // Until it ends, a key makes the voice offer them.
	}
	return Step{Action: action, Call: c}, true
}

// unnamed returns the outages that the voice doesn't name, or that have come due again since.
func (c *Call) unnamed(of []Outage) []Outage {
	return slices.DeleteFunc(slices.Clone(of), func(o Outage) bool {
		return o.Again.Sub(c.Dialed) <= storm && slices.ContainsFunc(c.Outages[:c.Named], func(has Outage) bool { return has.ID == o.ID })
	})
}

// takes reports whether a need belongs to the storm of this call. Each node sends a test, and one call is enough.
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
	case c.Dialed.IsZero() && now.Before(c.Due):
		return Later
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
		text = unanswered + text
	case c.Status == "busy":
		text += declined
	case c.Status.Missed():
		text += " did not get through; Twilio's console has the reason"
	default:
		text += " was placed; Twilio has not said whether it was answered"
	}
	if c.Status.Missed() && len(of) > 0 && len(c.unnamed(of)) == len(of) {
		return "no second call for the same storm: " + text
	}
	return text
}

// These words are stored with deliveries. They must not change.
const (
	unanswered = "nobody answered "
	declined   = " was declined, or the line was busy"
)

// RangInVain reports whether an Outcome says that the phone rang, and nobody took the call.
func RangInVain(outcome string) bool {
	return strings.Contains(outcome, unanswered+"the call") || strings.HasSuffix(outcome, declined)
}

// NoCall is the reply that is stored for a notification for which no phone rings.
const NoCall = "no call: the phone rings only while something is down and not acknowledged"
