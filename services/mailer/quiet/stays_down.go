package quiet

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Suppose a deploy restarts a service four times, and twenty minutes later it dies. People get a reminder of that outage, which ends the
// Episode, so they also get its end.

// staysDownAfter is how long an outage has to last to be news although its check is flapping.
const staysDownAfter = 5 * time.Minute

// flappingEnds returns until when flapping covers an outage. flappedWith is the result of Book.flapping.
func (b *Book) flappingEnds(c events.Check, x, flappedWith *outage) time.Time {
	steady := b.steadyAt(c, flappedWith)
	if !x.closed.IsZero() {
		return steady
	}
	isNews := moment.Later(x.opened, x.flapped).Add(staysDownAfter)
	isNews = moment.Later(isNews, b.dueAt(c, x))
	for _, o := range b.checks[c] {
		if o.stayedDown() {
			isNews = moment.Later(isNews, o.reminded.Add(SteadyAfter))
		}
	}
	return moment.Earlier(isNews, steady)
}

// stayedDown reports whether a reminder of the outage has ended the flapping of its check.
func (x *outage) stayedDown() bool { return x.flapping && x.reminded.After(x.flapped) }

// flapsOn reports whether an outage follows one that stayed down, and the check hasn't been steady since. If the count began anew, a check
// that keeps failing for six minutes would never be quiet for long.
func (b *Book) flapsOn(c events.Check, x *outage) bool {
	for _, o := range b.checks[c] {
		hasRecovered := !o.closed.IsZero() && !o.removed && o.opened.Before(x.opened)
		wasSteady := o.closed.Sub(o.opened) >= SteadyAfter || x.opened.Sub(o.closed) >= SteadyAfter
		if o.stayedDown() && hasRecovered && !wasSteady {
			return true
		}
	}
	return false
}
