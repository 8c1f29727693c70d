package quiet

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Due returns the decision about a check that is due because time has passed; the zero value: none is. next is when to ask again if the
// book doesn't change before; zero: no need to. A decision stays due until its remark is added.
func (b *Book) Due(c events.Check, now time.Time) (d Decision, next time.Time) {
	switch x := b.last(c); {
	case x == nil:
		return d, next
	case x.closed.IsZero() && x.acknowledged():
		return b.dueAcknowledged(c, x, now)
	case x.closed.IsZero():
		return b.dueDown(c, x, now)
	default:
		return b.dueUp(c, x, now)
	}
}

// dueUp decides when people are notified that a check is no longer flapping.
func (b *Book) dueUp(c events.Check, _ *outage, now time.Time) (d Decision, next time.Time) {
	f := b.flapping(c)
	if f == nil {
		return d, next
	}
	if at := b.steadyAt(c, f); now.Before(at) {
		return d, at
	}
	n := 0
	for _, x := range b.checks[c] {
		if !x.opened.Before(f.opened) {
			n++
		}
	}
	why := fmt.Sprintf("no outage for %s, after %d since %s", inMinutes(now.Sub(b.changed(c))), n, stamp(f.flapped))
	if _, configured := b.catalog.Definition(c); !configured {
		why += "; it was removed from the configuration"
	}
	return b.notify(c, f, events.Steady, why, now), next
}

// dueAcknowledged undoes an acknowledgement whose time is over. The remark has the step of that acknowledgement, so a later one stays.
func (b *Book) dueAcknowledged(c events.Check, x *outage, now time.Time) (d Decision, next time.Time) {
	by := x.acknowledge
	if by.Ends.IsZero() || now.Before(by.Ends) {
		return d, by.Ends
	}
	d = b.remark(c, x, events.Unacknowledged, by.By+" asked to be reminded", now)
	d.Remark.ID, d.Remark.Step, d.Remark.Ends = events.RemarkID(x.id, events.Unacknowledged, by.Step), by.Step, by.Ends
	return d, next
}

// reminderAt returns when the next reminder of an outage is due, and why; zero: never.
func (b *Book) reminderAt(c events.Check, x *outage) (at time.Time, why string) {
	if moment.Later(x.reminded, x.flapped).Before(x.undoing.Ends) {
		return x.undoing.Ends, "it is still down, and " + cmp.Or(x.acknowledge.By, "somebody") + " asked to be reminded"
	}
	if remind := b.Remind(c); remind > 0 {
		at = x.informed().Add(remind)
	}
	return at, "it is still down, and nobody has acknowledged it"
}

// dueDown decides when people get a reminder of an open outage, or a first notification after a cover has ended.
func (b *Book) dueDown(c events.Check, x *outage, now time.Time) (d Decision, next time.Time) {
	if !b.concerns(c, x) {
		return d, next
	}
	if at := b.checkedBy(c); now.Before(at) && x.opened.Before(b.added[c]) {
		return d, at
	}
	informed, f := x.informed(), b.flapping(c)
	at, why := b.reminderAt(c, x)
	if !informed.IsZero() && f == nil && (at.IsZero() || now.Before(at)) {
		return d, at
	}
	cov, covered := b.cover(c, x, now, informed.IsZero())
	if covered && cov.Cause == events.ByFlapping {
		next = b.flapsAgainAt(c, f)
	}
	switch {
	case !next.IsZero() && !now.Before(next):
		return b.notify(c, x, events.Flapping, "the outages continue; "+nextWhenSteady, now), time.Time{}
	case covered && informed.IsZero() && otherCover(x, cov, now):
		if at := x.nextCoverAt(); now.Before(at) {
			return d, moment.Sooner(at, cov.Until)
		}
		return b.withhold(c, x, events.Opened, cov, now), cov.Until
	case covered:
		if noted := x.withheld.Until; noted.After(now) && (cov.Until.IsZero() || noted.Before(cov.Until)) {
			return d, moment.Sooner(next, noted)
		}
		return d, moment.Sooner(next, cov.Until)
	case f != nil:
		d = b.notify(c, x, events.Reminded, fmt.Sprintf("it was flapping before, and has now been DOWN for %s", inMinutes(now.Sub(x.opened))), now)
		d.First = informed.IsZero()
		return d, next
	case informed.IsZero():
		d := b.notify(c, x, events.Reminded, nobodyBefore+x.withheld.Reason, now)
		d.First = true
		return d, next
	default:
		return b.notify(c, x, events.Reminded, why, now), next
	}
}

// Remind returns how often people are reminded of a check or an alert; 0: never.
func (b *Book) Remind(c events.Check) time.Duration {
	def, _ := b.catalog.Definition(c)
	return def.Remind.Duration()
}

const nobodyBefore = "nobody was notified before: "

// SaysFirst reports whether a reminder is meant as the first notification of its outage.
func SaysFirst(r events.Remark) bool { return strings.HasPrefix(r.Reason, nobodyBefore) }

// flapsAgainAt returns when people are reminded that a check is flapping; zero: it has no reminders, or hasn't changed since they were notified.
func (b *Book) flapsAgainAt(c events.Check, f *outage) time.Time {
	if remind := b.Remind(c); remind > 0 && b.changed(c).After(f.flapped) {
		return f.flapped.Add(remind)
	}
	return time.Time{}
}

// otherCover reports whether the cover in the last remark has ended, and another one has taken its place. Only then is there a
// new remark: two mailers, of which one doesn't know of a silence yet, must not correct each other for ever.
func otherCover(x *outage, cov Cover, now time.Time) bool {
	if x.withheld.Until.IsZero() {
		return cov.Cause != x.withheld.Cause && (cov.Until.IsZero() || cov.Until.Sub(now) > ahead) // By another clock it may be over.
	}
	return !now.Before(x.withheld.Until) && !cov.Until.Equal(x.withheld.Until)
}

// A mailer whose clock is wrong sees other covers than the rest, and each would correct the other's remark at once. So after freeCovers
// remarks about one outage, there is a pause before each further one.
const (
	freeCovers = 5
	coverPause = 15 * time.Minute
)

// nextCoverAt returns from when on another cover of the outage may get its remark; the zero time: at once.
func (x *outage) nextCoverAt() time.Time {
	if x.steps[events.Suppressed] < freeCovers {
		return time.Time{}
	}
	return x.withheld.Time.Add(coverPause)
}
