package quiet

import (
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// byParents covers an outage while the parents of its host are down, and for a while afterwards if it was withheld.
func (b *Book) byParents(c events.Check, x *outage, at time.Time, withheld bool) (cov Cover, covered bool) {
	parents := b.mayCover(c)
	if len(parents) == 0 {
		return Cover{}, false
	}
	switch back, down := b.backSince(parents); {
	case down:
		cov, covered = b.whileParentsAreDown(c, x, parents, at)
	case withheld && !back.IsZero():
		cov, covered = b.afterRecovery(c, x, parents, back)
	}
	if slices.ContainsFunc(parents, func(p events.Check) bool { return b.flapping(p) != nil }) {
		// Otherwise a parent that is up only for moments might cover a dead child for ever.
		cov.Until = moment.Sooner(cov.Until, x.opened.Add(SteadyAfter))
	}
	isOver := !cov.Until.IsZero() && !at.Before(cov.Until)
	if !covered || isOver {
		return Cover{}, false
	}
	if _, answered := b.answeredBy(c, at); answered {
		return Cover{}, false
	}
	return cov, true
}

func (b *Book) whileParentsAreDown(c events.Check, x *outage, parents []events.Check, at time.Time) (Cover, bool) {
	wasUpWithoutThem := x.opened.After(b.downSince(parents).Add(b.nextRun(c) + ChildLag))
	if wasUpWithoutThem || b.waitsLonger(parents, c, at) {
		return Cover{}, false
	}
	var until time.Time
	if slices.ContainsFunc(parents, func(p events.Check) bool { return b.stillWaits(p, at) }) { // Nobody may ever hear of it.
		until = b.excusedUntil(c, x).Add(max(b.nextRun(c)+ParentTimeout, b.forOf(c)))
	}
	are := "is"
	if len(parents) > 1 {
		are = "are all"
	}
	return Cover{events.ByParent, until, fmt.Sprintf("%s is behind %s, which %s down", c.Host, names(parents), are)}, true
}

// afterRecovery gives an outage the time to end after that of its parents.
func (b *Book) afterRecovery(c events.Check, x *outage, parents []events.Check, back time.Time) (Cover, bool) {
	from := moment.Earlier(back, b.excusedUntil(c, x))
	wait := b.waitAfterRecovery(c, x, back)
	def, runs := b.catalog.Checks[c]
	var what string
	switch {
	case !runs: // No node can check an alert once more.
		what = "the alert gets " + events.Span(wait) + " to resolve"
	case wait > b.nextRun(c) && !x.isKnown():
		what = fmt.Sprintf("%s has to stay down for another %s (for)", c, events.Span(wait))
	default:
		what = c.String() + " is checked once more first"
		wait = b.nextRun(c)
		if x.opened.Before(back) {
			wait += cover.NextTurn(def.Run, from)
		}
	}
	why := fmt.Sprintf("%s is behind %s, which recovered at %s; %s", c.Host, names(parents), stamp(back), what)
	return Cover{events.ByParent, from.Add(wait), why}, wait > 0
}

// nextRun returns how long it takes until a check has surely run.
func (b *Book) nextRun(c events.Check) time.Duration {
	def, _ := b.catalog.Definition(c)
	return def.Interval.Duration() + def.Timeout.Duration()
}

// waitAfterRecovery is cover.WaitAfterRecovery, or 0 for an outage that began after the recovery.
func (b *Book) waitAfterRecovery(c events.Check, x *outage, back time.Time) time.Duration {
	if !x.opened.Before(back) {
		return 0
	}
	return cover.WaitAfterRecovery(&b.catalog, c)
}

// beginsToWaitAgain reports whether the last remark still says that the parents are down, although the outage now waits after their recovery.
// One more run of a check is too short for a remark.
func (b *Book) beginsToWaitAgain(c events.Check, x *outage, cov Cover) bool {
	saysDown := x.withheld.Cause == events.ByParent && x.withheld.Until.IsZero()
	back, down := b.backSince(b.mayCover(c))
	if !saysDown || down || cov.Cause != events.ByParent {
		return false
	}
	_, runs := b.catalog.Checks[c]
	return !runs || b.waitAfterRecovery(c, x, back) > b.nextRun(c)
}

// freedByParents returns from when on the delays count for an outage that its parents have covered, by what was known at a given time. It
// returns the zero time if they still covered it.
func (b *Book) freedByParents(c events.Check, x *outage, at time.Time) time.Time {
	if answer, answered := b.answeredBy(c, at); answered {
		return answer.At
	}
	back := b.backAsOf(b.mayCover(c), at)
	from := moment.Earlier(back, b.excusedUntil(c, x))
	if back.IsZero() || from.After(at) {
		return time.Time{}
	}
	return moment.Earlier(from.Add(b.waitAfterRecovery(c, x, back)), at)
}

// freedByFlappingParents returns when a parent's cover of an outage ends because the parent is flapping, by what was known at a given time;
// zero: none does. If a router is down for three hours and only then begins to flap, it has covered those hours.
func (b *Book) freedByFlappingParents(c events.Check, x *outage, at time.Time) (freed time.Time) {
	limit := x.opened.Add(SteadyAfter)
	for _, p := range b.mayCover(c) {
		last := b.lastAsOf(p, at)
		if last == nil {
			continue
		}
		e, flapped := b.Episode(p, last.id)
		stayedDown := e.Last == last.id && !last.reminded.After(at)
		if flapped && !stayedDown {
			began := b.checks[p][e.Flapped[0]].flapped
			freed = moment.Sooner(freed, moment.Later(limit, began))
		}
	}
	return freed
}
