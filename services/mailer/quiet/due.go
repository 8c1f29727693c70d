package quiet

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/remarkcode"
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
		d, next = b.dueDown(c, x, now)
		return d, moment.Sooner(next, b.mayAnswerAt(c, now))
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
	why := b.whySteady(c, f, now)
	_, off := b.catalog.Off[c]
	if off || slices.ContainsFunc(b.catalog.Paused, func(p events.Pause) bool { return p.Check == c }) {
		why += "; it was paused"
	} else if _, configured := b.catalog.Definition(c); !configured {
		why += "; it was removed from the configuration"
	}
	return b.notify(c, f, events.Steady, why, now), next
}

// whySteady says for how long a check has been calm, and how many outages it has had since the one with which it began to flap.
func (b *Book) whySteady(c events.Check, f *outage, now time.Time) string {
	due := b.dueTimes(c)
	var long, short int
	for _, x := range b.checks[c] {
		switch {
		case x.opened.Before(f.opened):
		case x.wasBrief(due[x]):
			short++
		default:
			long++
		}
	}
	calm := fmt.Sprintf("for %s, after %d since %s", inMinutes(now.Sub(b.changed(c))), long, stamp(f.flapped))
	if short == 0 {
		return "no outage " + calm
	}
	return fmt.Sprintf("no outage that lasted %s (for) %s, and %s", events.Span(b.forOf(c)), calm, events.Count(short, "shorter outage"))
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
		return Decision{}, time.Time{}
	}
	// If the check was added to the configuration during this outage, its first run may show that the outage is over.
	if checkedBy := b.checkedBy(c); now.Before(checkedBy) && x.opened.Before(b.added[c]) {
		return Decision{}, checkedBy
	}
	if cov, waits := b.beginsToWait(c, x, now); waits {
		return b.withhold(c, x, events.Opened, cov, now), cov.Until
	}
	nobodyKnows := x.informed().IsZero()
	flappedWith := b.flapping(c)
	isFlapping := flappedWith != nil
	remindAt, why := b.reminderAt(c, x)
	reminderDue := !remindAt.IsZero() && !now.Before(remindAt)
	hasWaited := x.awaitsNotices() || !nobodyKnows && b.waitsUnmarked(c, x, now) // In the second case, people were notified by turn.
	// If nobody knows of the outage, or only that the check is flapping, people hear of it as soon as nothing covers it.
	dueUnlessCovered := nobodyKnows || hasWaited || isFlapping || reminderDue
	if !dueUnlessCovered {
		return Decision{}, remindAt
	}
	if cov, covered := b.cover(c, x, now, nobodyKnows); covered {
		return b.dueCovered(c, x, cov, flappedWith, now)
	}
	code := remarkcode.Plain
	switch {
	case isFlapping:
		why = "it was flapping before, and has now been DOWN for " + inMinutes(now.Sub(x.opened))
	case hasWaited:
		return b.endWait(c, x, now), time.Time{}
	case nobodyKnows:
		code = remarkcode.First
		why = "nobody was notified before: " + x.withheld.Reason + b.butItAnswers(c, x, now)
	}
	d = b.notify(c, x, events.Reminded, why, now)
	d.Remark.Code = code
	d.First = nobodyKnows
	return d, time.Time{}
}

// dueCovered decides what is due while something covers an open outage: a reminder that the check is still flapping, or a remark that
// another cover has taken over. flappedWith is the result of Book.flapping.
func (b *Book) dueCovered(c events.Check, x *outage, cov Cover, flappedWith *outage, now time.Time) (d Decision, next time.Time) {
	var flapsAgainAt time.Time
	if cov.Cause == events.ByFlapping {
		flapsAgainAt = b.flapsAgainAt(c, x, flappedWith)
	}
	if !flapsAgainAt.IsZero() && !now.Before(flapsAgainAt) {
		return b.notify(c, x, events.Flapping, "the outages continue; "+nextWhenSteady, now), time.Time{}
	}
	nobodyKnows := x.informed().IsZero()
	if nobodyKnows && (otherCover(x, cov, now) || b.flapsAfterRemoval(c, x, cov, now) || b.isMoved(c, x, cov) || b.beginsToWaitAgain(c, x, cov)) {
		if pauseEnds := x.nextCoverAt(cov); now.Before(pauseEnds) {
			return Decision{}, moment.Sooner(pauseEnds, cov.Until)
		}
		return b.withhold(c, x, events.Opened, cov, now), cov.Until
	}
	coverChanges := cov.Until
	if x.withheld.Until.After(now) { // When the cover in the last remark ends, this one may need a remark of its own.
		coverChanges = moment.Sooner(coverChanges, x.withheld.Until)
	}
	return Decision{}, moment.Sooner(flapsAgainAt, coverChanges)
}

// RemindNow returns an extra reminder of a check's open outage, or that the check is flapping.
func (b *Book) RemindNow(c events.Check, now time.Time) Decision {
	if b.flapping(c) != nil {
		return b.notify(c, b.last(c), events.Flapping, "the outages continue; "+nextWhenSteady, now)
	}
	return b.notify(c, b.last(c), events.Reminded, "it is still down, and nobody has acknowledged it", now)
}

// Remind returns how often people are reminded of a check or an alert; 0: never.
func (b *Book) Remind(c events.Check) time.Duration {
	def, _ := b.catalog.Definition(c)
	return def.Remind.Duration()
}

// flapsAgainAt returns when people are reminded that a check is flapping; zero: not during its open outage x.
func (b *Book) flapsAgainAt(c events.Check, x, f *outage) time.Time {
	if b.crashesAnew(c, x, f) {
		return x.opened
	}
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
	stillFlaps := cov.Cause == events.ByFlapping && x.withheld.Cause == events.ByFlapping
	if stillFlaps && cov.Until.Sub(x.withheld.Until) < ahead {
		return false // Its end may count from a reminder, which each mailer has dated itself.
	}
	return !now.Before(x.withheld.Until) && !cov.Until.Equal(x.withheld.Until)
}

// flapsAfterRemoval reports whether the silence in the last remark has ended early, and flapping has taken its place.
func (b *Book) flapsAfterRemoval(c events.Check, x *outage, cov Cover, now time.Time) bool {
	if x.withheld.Cause != events.BySilence || cov.Cause != events.ByFlapping {
		return false
	}
	for _, s := range b.silences {
		if !s.Until.After(now) && b.catalog.Silenced(&s, c, x.withheld.Time) {
			return true
		}
	}
	return false
}

// A mailer whose clock is wrong sees other covers than the rest, and each would correct the other's remark at once. So after freeCovers
// remarks about one outage, there is a pause before each further one.
const (
	freeCovers = 5
	coverPause = 15 * time.Minute
)

// A mailer may hear of the remark that a check is behind its parent before it hears of that parent's outage. It then sees only the check's
// `for`. parentNewsLag is how long it waits for that outage before it corrects the remark.
const parentNewsLag = 5 * time.Second

// nextCoverAt returns from when on another cover of the outage may get its remark; the zero time: at once.
func (x *outage) nextCoverAt(cov Cover) time.Time {
	switch {
	case x.steps[events.Suppressed] >= freeCovers:
		return x.withheld.Time.Add(coverPause)
	case x.withheld.Cause == events.ByParent && cov.Cause == events.ByFor:
		return x.withheld.Time.Add(parentNewsLag)
	default:
		return time.Time{}
	}
}
