package quiet

import (
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/remarkcode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Decision says what to do about an event, or because time has passed. The zero value means nothing.
type Decision struct {
	Check   events.Check
	Notify  bool           // notify people of the remark if there is one, else of the event
	Remark  *events.Remark // store it after queueing the notices: a crash in between then repeats them, and loses none
	Parents []events.Check // check these first, and ask again
	First   bool           // people get a reminder as their first notification
}

// Judge decides about a committed event. looked means that the parents have been checked since, or that there was no time for
// it.
func (b *Book) Judge(o events.Outage, looked bool, now time.Time) Decision {
	x := b.event(o)
	switch o.Event {
	case events.Closed:
		return b.judgeClosed(o, x, now)
	case events.Removed:
		return Decision{Check: o.Check, Notify: true} // for the people who were notified
	}
	if x.withheld.ID != "" || !moment.Later(x.reminded, x.flapped).IsZero() {
		return Decision{Check: o.Check} // It was delivered again, or so late that a reminder came first.
	}
	if !x.notified.IsZero() { // People who have not been notified yet are now, whatever covers the check since.
		return Decision{Check: o.Check, Notify: true}
	}
	if _, isOff := b.catalog.Stopped[o.Check]; isOff { // Its `for` is gone with it, and its outage is about to end.
		return Decision{Check: o.Check}
	}
	if cov, ok := b.coverButFor(o.Check, x, now, false); ok {
		return b.withhold(o.Check, x, events.Opened, cov, now)
	}
	if look := b.ParentsUp(o.Check); len(look) > 0 && !looked && len(b.Spared(o.Check)) == 0 {
		return Decision{Check: o.Check, Parents: look}
	}
	if cov, waits := b.byFor(o.Check, x, now); waits {
		return b.withhold(o.Check, x, events.Opened, cov, now)
	}
	return b.FlappingOrDown(o.Check, x.id, now)
}

// FlappingOrDown decides how people are notified of an outage that nothing suppresses.
func (b *Book) FlappingOrDown(c events.Check, outage string, now time.Time) Decision {
	x := b.outage(c, outage)
	if why, flaps := b.beginsToFlap(c, x); flaps {
		return b.notify(c, x, events.Flapping, why, now)
	}
	return Decision{Check: c, Notify: true}
}

// beginsToFlap reports whether an outage is one too many, and says so in a sentence.
func (b *Book) beginsToFlap(c events.Check, x *outage) (why string, flaps bool) {
	if b.flaps > 0 && b.flapsOn(c, x) {
		return "the outages continue; " + nextWhenSteady, true
	}
	n, since := b.outagesOf(c, x)
	if b.flaps == 0 || n < b.flaps {
		return "", false
	}
	return fmt.Sprintf("%d outages within %s; %s", n, inMinutes(x.opened.Sub(since)), nextWhenSteady), true
}

// Plain reports whether people were notified of an outage in the usual way, or would have been.
func (b *Book) Plain(c events.Check, outage string) bool {
	x := b.checks[c][outage]
	return x == nil || !x.flapping && !x.informed().IsZero()
}

// Quiet reports whether nobody is to be notified of an opening that can't be committed, or whose notices can't be queued. It doesn't look at
// parents: whether they are still down isn't known while nothing can be committed. It ignores `for`, because nobody could end the wait.
func (b *Book) Quiet(o events.Outage, now time.Time) bool {
	if x := b.checks[o.Check][o.Outage]; x != nil && b.staysQuiet(o.Check, x, now) {
		return true
	}
	_, covered := b.coverAlone(o.Check, &outage{opened: o.Opened}, now)
	return covered
}

// staysQuiet reports whether the remarks about an outage say that its usual notice isn't wanted, even without a majority.
func (b *Book) staysQuiet(c events.Check, x *outage, now time.Time) bool {
	if !x.flapped.IsZero() {
		return true
	}
	if x.hasWaited() || b.waitsUnmarked(c, x, now) {
		return x.acknowledged() || x.endWithheld
	}
	return x.withheld.ID != ""
}

const nobodyKnew = "nobody was notified that it was DOWN"

// judgeClosed decides about the end of an outage: it is suppressed if nobody knows of the outage.
func (b *Book) judgeClosed(o events.Outage, x *outage, now time.Time) Decision {
	f := b.flapping(o.Check)
	switch {
	case x.endWithheld || x.removed: // If it was removed, an arbiter of an older version has closed it once more.
		return Decision{Check: o.Check}
	case f != nil && !x.opened.Before(f.opened):
		why := "flapping; " + nextWhenSteady
		return b.withhold(o.Check, x, events.Closed, Cover{Cause: events.ByFlapping, Why: why}, now)
	case x.hasWaited() && !x.isKnown():
		return b.judgeWaited(o.Check, x, now)
	case x.withheld.ID != "" && x.informed().IsZero():
		// If the cover ended earlier, a mailer may have notified people and died before it stored the remark.
		if _, covered := b.cover(o.Check, x, o.Time, true); covered || !b.concerns(o.Check, x) {
			return b.withhold(o.Check, x, events.Closed, Cover{Cause: x.withheld.Cause, Why: nobodyKnew}, now)
		}
	}
	return Decision{Check: o.Check, Notify: true}
}

// concerns reports whether people may still be notified of an open outage.
func (b *Book) concerns(c events.Check, x *outage) bool {
	_, configured := b.catalog.Definition(c)
	return configured && !x.acknowledged()
}

// outagesOf counts the outages within FlapsWithin up to x that were not withheld, and returns when the first of them opened. One that has
// waited counts if it has lasted long enough.
func (b *Book) outagesOf(c events.Check, x *outage) (n int, since time.Time) {
	since = x.opened
	for _, o := range b.checks[c] {
		hasLasted := o.hasWaited() && (o == x || o.isKnown())
		withheld := o.withheld.ID != "" && !hasLasted
		if o.opened.IsZero() || o.guessed || withheld || o.opened.After(x.opened) || x.opened.Sub(o.opened) > FlapsWithin {
			continue
		}
		n++
		if o.opened.Before(since) {
			since = o.opened
		}
	}
	return n, since
}

// flapping returns the outage with which people were notified that the check is flapping; nil if it isn't, or no longer.
func (b *Book) flapping(c events.Check) (f *outage) {
	for _, x := range b.checks[c] {
		if !x.flapped.IsZero() && (f == nil || x.flapped.After(f.flapped)) {
			f = x
		}
	}
	if f == nil || f.steady.ID != "" {
		return nil
	}
	for _, x := range b.checks[c] {
		earlier := !x.opened.IsZero() && x.opened.Before(f.opened) // A mailer that was cut off may remind of it late.
		if x.reminded.After(f.flapped) && !earlier || x.removed && x.closed.After(f.flapped) {
			return nil // It was steady, and down; or people were notified that it was removed.
		}
	}
	return f
}

// steadyAt returns when a flapping check will count as steady, if it doesn't change again: SteadyAfter after its last change
// or, if that was later, after people were notified that it is flapping.
func (b *Book) steadyAt(c events.Check, flapping *outage) time.Time {
	return moment.Later(b.changed(c), flapping.flapped).Add(SteadyAfter)
}

func (b *Book) withhold(c events.Check, x *outage, e events.Event, cov Cover, now time.Time) Decision {
	d := b.remark(c, x, events.Suppressed, cov.Why, now)
	d.Remark.Event, d.Remark.Cause, d.Remark.Until = e, cov.Cause, cov.Until
	if cov.Cause == events.ByFor && e == events.Opened {
		d.Remark.For = events.Millis(b.forOf(c))
		d.Remark.Code = b.waitCode(c, x, cov.Until)
	}
	return d
}

func (b *Book) notify(c events.Check, x *outage, k events.RemarkKind, why string, now time.Time) Decision {
	d := b.remark(c, x, k, why, now)
	d.Notify = true
	return d
}

func (b *Book) remark(c events.Check, x *outage, k events.RemarkKind, why string, now time.Time) Decision {
	step := x.steps[k] + 1
	return Decision{Check: c, Remark: &events.Remark{
		V: events.Version, ID: events.RemarkID(x.id, k, step), Outage: x.id, Check: c, Kind: k, Step: step, Time: now.UTC(), By: b.by,
		Code: remarkcode.Plain, Reason: why,
	}}
}
