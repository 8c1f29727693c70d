package phone

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Need is a notification for which a phone has to ring.
type Need struct {
	Outages []Outage
	Test    bool
	Drill   string // the id of the drill that this test belongs to
	Call    string // the call that it has joined; empty: none yet

	NewID  string        // for a new call
	Page   string        // see Call.Page
	Limit  int           // calls in an hour
	Gather time.Duration // how long a new call waits for more outages

	Tries    int  // how often the phone may ring for it
	Provable bool // somebody could acknowledge its outages, so an answer alone doesn't count
	Patience Patience

	round int       // the repeated round to which it belongs; 0: none
	after time.Time // calls that were dialed until then don't count for it: see isFresh
	tried int       // how many calls were missed for it
	last  Call      // the last of those
}

// Action is what to do next for a Need.
type Action int

// The actions.
const (
	Wait   Action = iota // for more outages, the node that dials, an acknowledgement or the next try
	Dial                 // place the call; only after the log is stored
	Search               // ask Twilio whether it has accepted the call: its reply was lost
	Ask                  // ask Twilio for the call's status
	Cancel               // the call doesn't ring, or nobody can find out: it must not ring much later
	HangUp               // the call is a test or a drill, and an outage needs the line
	Done                 // the call has reached somebody, as far as anybody can know
	Missed               // it hasn't, and there is no further try
	Again                // it hasn't, and the next try is due: go on with Need.Again
	Refuse               // the limit is reached
	Later                // the call for the rest of a storm isn't due; ask again with what is still down and not acknowledged
)

// Step is an action, and the call that it is about.
type Step struct {
	Action Action
	Call   Call
	Other  bool // the call doesn't name the need's outages, and has to end first
	Rang   bool // the phone has rung, and only the verdict is missing
}

// Next returns the next step for a need, and the log as it must be stored before that step.
func (l Log) Next(n Need, now time.Time) (Log, Step) {
	present, ahead := l.split(now)
	present, step := present.next(n.asOf(now), now)
	for _, c := range ahead {
		present = present.With(c)
	}
	return present, step
}

// asOf returns the need without the times of a clock that was ahead. No call would ever be late enough for them.
func (n Need) asOf(now time.Time) Need {
	n.Outages = slices.Clone(n.Outages)
	for i := range n.Outages {
		o := &n.Outages[i]
		if isAhead(o.Again, now) {
			o.Again = time.Time{}
		}
		if isAhead(o.Since, now) {
			o.Since = time.Time{}
		}
	}
	if isAhead(n.after, now) {
		n.after = now
	}
	return n
}

// next is Next for a log whose calls have all begun.
func (l Log) next(n Need, now time.Time) (Log, Step) {
	l = l.tidied(now)
	joined := l.Find(n.Call)
	dialed := joined != nil && !joined.Dialed.IsZero()
	switch {
	case n.Retries() && !dialed && !n.has(Waking):
		return l, n.giveUp()
	case dialed && joined.Status.Missed(): // Another need may have begun the next try already. This one must count, too.
		return l, l.judge(&n, *joined, now)
	}
	l, step := l.follow(n, now)
	switch {
	case step.Call.overdue(n.Patience, now):
		step.Action = Cancel
	case step.Action == Done:
		step = l.judge(&n, step.Call, now)
	case step.Action == Refuse && n.Retries():
		step = n.giveUp()
	}
	return l, step
}

// follow finds or begins the call for a need, and returns its next step. That is Done as soon as the call is answered, or over.
func (l Log) follow(n Need, now time.Time) (Log, Step) {
	if named := n.toName(); len(named) > 0 {
		n.Outages = named
	}
	unheard, lastHeard := l.unheard(n, now)
	if lastHeard != nil {
		return l, Step{Action: Done, Call: *lastHeard}
	}
	n.Outages = unheard

	ofItsStorm := l.callsFor(n, now)
	for _, c := range ofItsStorm {
		if step, ok := c.join(n, now); ok {
			return l.With(step.Call), step
		}
	}

	if !l.allowsCall(n, now) {
		return l, Step{Action: Refuse}
	}
	if !n.Test {
		l = l.withoutWaitingTests()
	}
	if step, busy := l.awaitOther(n, now); busy {
		if step.Action == HangUp {
			l = l.With(step.Call)
		}
		return l, step
	}
	c := Call{ID: n.NewID, Test: n.Test, Drill: n.Drill, Round: n.round, Begun: now}
	if len(ofItsStorm) > 0 { // The storm's call is over, and hasn't named these outages. One more call gathers all the rest.
		c.Due = now.Add(restGathers * n.Gather)
	}
	c.add(n.Outages)
	return l.With(c), Step{Action: c.next(now), Call: c}
}

// unheard returns the outages of a need that no answered call has named. If answered calls have named them all, it returns the call that
// named the last of them instead.
func (l Log) unheard(n Need, now time.Time) (left []Outage, lastHeard *Call) {
	left = n.Outages
	if n.Test { // A test has to ring, whatever she has heard before.
		return left, nil
	}
	for i := range l.Calls {
		c := &l.Calls[i]
		recent := now.Sub(c.Dialed) < longest && n.isFresh(c)
		countsForNeed := c.ID == n.Call || recent
		if !countsForNeed || !c.Status.Answered() {
			continue
		}
		left = c.unnamed(left)
		if len(left) == 0 {
			return nil, c
		}
	}
	return left, nil
}

// callsFor returns the call that a need has joined and the other calls of its storm, the newest first.
//
// After a merge, a call may gather outages while another one rings. Nobody joins it then, or it would be dialed and find the line busy.
func (l Log) callsFor(n Need, now time.Time) (all []Call) {
	isBusy := slices.ContainsFunc(l.Calls, func(c Call) bool { return !c.Dialed.IsZero() && c.underWay(now) })
	for _, c := range slices.Backward(l.Calls) {
		if isBusy && c.Dialed.IsZero() {
			continue
		}
		if c.ID == n.Call || c.takes(n, now) {
			all = append(all, c)
		}
	}
	return all
}

// allowsCall reports whether the limit leaves room for a new call. A further try or a repeated round may use only half of it.
func (l Log) allowsCall(n Need, now time.Time) bool {
	full := !l.FullUntil(n.Limit, n.Test, now).IsZero()
	if full {
		return false
	}
	repeats := n.round > 0 || n.Retries()
	return !repeats || l.mayRepeat(n.Limit, now)
}

// awaitOther reports whether the phone may be busy with a call, which has to end before a new one begins. It returns that call's next step.
func (l Log) awaitOther(n Need, now time.Time) (step Step, busy bool) {
	for _, c := range l.Calls {
		if !c.underWay(now) {
			continue
		}
		if c.yieldsTo(n) {
			c.Yielded = true
			return Step{Action: HangUp, Call: c, Other: true}, true
		}
		action := c.next(now)
		if action == Done { // Somebody has answered, but hears of other outages. So the need isn't done: it asks until the line is free.
			action = Ask
		}
		return Step{Action: action, Call: c, Other: true}, true
	}
	return Step{}, false
}

// join adds a need to the call, and returns the next step. It fails if the call is over, wasn't missed, and hasn't named all outages.
func (c Call) join(n Need, now time.Time) (step Step, ok bool) {
	c.add(n.Outages)
	action := c.next(now)
	switch {
	case c.Dialed.IsZero() && action == Wait && now.Sub(c.Begun) >= n.Gather:
		c.Dialed, c.Page, action = now, n.Page, Dial
	case action == Done && !c.Status.Missed() && len(c.unnamed(n.Outages)) > 0:
		return Step{Action: Ask, Call: c, Other: true}, c.underWay(now) // Until it ends, a key makes the voice offer them.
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
	case c.Test != n.Test, c.Drill != n.Drill:
		return false
	case c.Test || c.Dialed.IsZero():
		return c.underWay(now)
	case !n.isFresh(c):
		return false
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
