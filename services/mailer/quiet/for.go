package quiet

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/remarkcode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// With `for: 2m`, an outage waits until it has lasted 2 minutes. The configuration of the moment counts, so an edit applies at once.

// lastLook is how long after it was due an outage may end, and still have been too short. The check runs once more before people are
// notified, and a mailer waits 5 s for that run. If it is up then, the arbiters need up to 3 s to end the outage.
const lastLook = 10 * time.Second

// forOf returns the `for` of a check or an alert; 0: it has none.
func (b *Book) forOf(c events.Check) time.Duration {
	def, _ := b.catalog.Definition(c)
	return def.For.Duration()
}

// dueTimes returns when each outage of a check has lasted long enough; nil if the check has no `for`.
func (b *Book) dueTimes(c events.Check) map[*outage]time.Time {
	wait := b.forOf(c)
	if wait == 0 {
		return nil
	}
	outages := slices.DeleteFunc(b.outagesInOrder(c), func(x *outage) bool { return x.opened.IsZero() })
	spans := make([]cover.Down, len(outages))
	for i, x := range outages {
		spans[i] = x.span()
	}
	due := make(map[*outage]time.Time, len(outages))
	for i, at := range cover.DueTimes(spans, wait) {
		due[outages[i]] = at
	}
	return due
}

func (x *outage) span() cover.Down { return cover.Down{From: x.opened, Until: x.closed} }

// wasBrief reports whether an outage has ended before it was due, and nobody was notified of it.
func (x *outage) wasBrief(due time.Time) bool { return x.span().EndsBefore(due) && !x.isKnown() }

// dueAt returns when an outage has lasted long enough; its beginning if it doesn't wait.
func (b *Book) dueAt(c events.Check, x *outage) time.Time {
	return moment.Later(x.opened, b.dueTimes(c)[x])
}

// isKnown reports whether somebody has a notice that the check is down. Unlike informed, it concludes nothing from a missing remark.
func (x *outage) isKnown() bool {
	return !x.notified.IsZero() || !x.reminded.IsZero() || !x.flapped.IsZero()
}

// byFor covers an outage that hasn't lasted long enough, or has ended before it did.
func (b *Book) byFor(c events.Check, x *outage, at time.Time) (Cover, bool) {
	if x.isKnown() {
		return Cover{}, false
	}
	due := b.dueAt(c, x)
	waits := due.After(x.opened) && moment.Sooner(x.closed, at).Before(due)
	if !waits {
		return Cover{}, false
	}
	why := "it has to last " + events.Span(b.forOf(c)) + " (for)"
	if b.waitCode(c, x, due) == remarkcode.WithEarlier {
		why += ", together with the outages just before it"
	}
	return Cover{events.ByFor, due, why}, true
}

// waitCode returns the code of the remark that an outage waits until it is due.
func (b *Book) waitCode(c events.Check, x *outage, due time.Time) string {
	if due.Sub(x.opened) < b.forOf(c) {
		return remarkcode.WithEarlier
	}
	return remarkcode.Plain
}

// waitsLonger reports whether one of a check's parents still waits, and has a longer `for` than the check. Nobody may ever hear of that
// parent, so it can't stand for the check.
func (b *Book) waitsLonger(parents []events.Check, c events.Check, at time.Time) bool {
	return slices.ContainsFunc(parents, func(p events.Check) bool { return b.forOf(p) > b.forOf(c) && b.stillWaits(p, at) })
}

// hasWaited reports whether `for` was the last reason to suppress the beginning of an outage.
func (x *outage) hasWaited() bool { return x.withheld.Cause == events.ByFor }

// awaitsNotices reports whether an outage has waited, and no remark says yet that all of its first notices are stored.
func (x *outage) awaitsNotices() bool {
	return x.hasWaited() && x.reminded.IsZero() && x.flapped.IsZero()
}

// Waits reports whether people are still to be notified of an outage that `for` has suppressed.
func (b *Book) Waits(c events.Check, outage string, now time.Time) bool {
	x := b.checks[c][outage]
	if x == nil || !x.closed.IsZero() || !b.concerns(c, x) {
		return false
	}
	return x.awaitsNotices() || b.waitsUnmarked(c, x, now)
}

// MayWait reports whether an outage waits, or may yet begin to, as after an edit. Once people have been notified of it, it can't.
func (b *Book) MayWait(c events.Check, outage string) bool {
	x := b.checks[c][outage]
	if x == nil {
		return true
	}
	wasSuppressed := x.withheld.ID != ""
	return x.reminded.IsZero() && x.flapped.IsZero() && (wasSuppressed || x.notified.IsZero())
}

// waitsUnmarked reports whether people would have heard something by now without `for`, although the last remark on an outage has another
// cause. That cover has ended early, or it is a parent whose own outage was too short.
func (b *Book) waitsUnmarked(c events.Check, x *outage, now time.Time) bool {
	if x.withheld.ID == "" || x.hasWaited() || !moment.Later(x.reminded, x.flapped).IsZero() {
		return false
	}
	cov, covered := b.coverButFor(c, x, now, true)
	if covered {
		return cov.Cause == events.ByParent && b.parentHasBlipped(c)
	}
	return b.forOf(c) > 0 || len(b.Spared(c)) == 0 && b.parentHasBlipped(c)
}

// beginsToWait returns the cover of an open outage that waits without a remark: `for` was added after it began.
func (b *Book) beginsToWait(c events.Check, x *outage, now time.Time) (Cover, bool) {
	if x.withheld.ID != "" {
		return Cover{}, false
	}
	cov, waits := b.byFor(c, x, now)
	return cov, waits && len(oncall.Recipients(b.catalog, c)) > 0
}

// endWait decides about an outage that has waited, and that nothing covers any more. People get the notice that they would have got without
// `for` (Standing.Suppressed). The remark follows those notices, and says that nobody needs them again, also when the deliveries have
// expired.
func (b *Book) endWait(c events.Check, x *outage, now time.Time) Decision {
	if why, flaps := b.beginsToFlap(c, x); flaps && x.notified.IsZero() {
		d := b.notify(c, x, events.Flapping, why, now)
		d.First = true
		return d
	}
	return b.remark(c, x, events.Reminded, "it has lasted long enough, and waits no longer", now)
}

// waitEnded returns from when on the delays count for an outage that has waited. Once the wait is over, no edit changes that.
func (b *Book) waitEnded(c events.Check, x *outage) time.Time {
	if first := moment.Sooner(x.notified, x.reminded); !first.IsZero() {
		return first
	}
	return b.dueAt(c, x)
}

// judgeWaited decides about the end of an outage that has waited, and of which nobody was notified.
func (b *Book) judgeWaited(c events.Check, x *outage, now time.Time) Decision {
	if b.isTooShort(c, x) {
		why := "it was over after " + events.Span(max(x.closed.Sub(x.opened), time.Second)) + ", too soon to notify anybody"
		return b.withhold(c, x, events.Closed, Cover{Cause: events.ByFor, Why: why}, now)
	}
	if cov, covered := b.cover(c, x, x.closed, true); covered {
		return b.withhold(c, x, events.Closed, Cover{Cause: cov.Cause, Why: nobodyKnew}, now)
	}
	return Decision{Check: c, Notify: true} // See Missed.
}

// isTooShort reports whether an outage that has waited hadn't lasted long enough when it ended. If `for` was removed since, the remark
// still says how long it had to last.
func (b *Book) isTooShort(c events.Check, x *outage) bool {
	due := moment.Later(b.dueAt(c, x), moment.Sooner(x.withheld.Until, x.opened.Add(events.MaxFor)))
	if x.acknowledged() { // The check doesn't run once more for it.
		return x.closed.Before(due)
	}
	return x.closed.Before(due.Add(lastLook))
}

// Missed reports whether an outage has waited, has lasted long enough, and has ended before any mailer could store all of its first
// notices. Then whoever lacks one gets one message that it was down, as they would without `for`. due says whose hours and turns count.
func (b *Book) Missed(c events.Check, outage string) (due time.Time, missed bool) {
	x := b.checks[c][outage]
	if x == nil || x.closed.IsZero() || x.removed {
		return due, false
	}
	allAreStored := !x.reminded.IsZero() || !x.flapped.IsZero() // A turn may have reached only some.
	if allAreStored || x.endWithheld || !b.concerns(c, x) {
		return due, false
	}
	_, covered := b.cover(c, x, x.closed, true)
	if covered {
		return due, false
	}
	if x.hasWaited() {
		return b.freeSince(c, x, x.closed), x.isKnown() || !b.isTooShort(c, x)
	}
	lastRun := x.closed.Add(-lastLook)
	_, covered = b.cover(c, x, lastRun, true)
	return moment.Later(b.dueAt(c, x), b.freeSince(c, x, x.closed)), !covered && b.waitsUnmarked(c, x, lastRun)
}

// isMoved reports whether an edit of `for` has moved the end of a wait, which the last remark has. A mailer that doesn't know of the edit
// yet may undo a later end, but then nobody corrects that again.
func (b *Book) isMoved(c events.Check, x *outage, cov Cover) bool {
	if !x.hasWaited() || cov.Cause != events.ByFor {
		return false
	}
	if remarkcode.SaysWait(x.withheld, b.forOf(c), b.waitCode(c, x, cov.Until)) {
		return false
	}
	def, _ := b.catalog.Definition(c)
	by := cov.Until.Sub(x.withheld.Until)
	return by < -ahead || by > ahead && def.Edited.After(x.withheld.Time)
}
