package sim

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Escalations and answers count from the first notification. So if a tie moves a message by 13 s, later ones may move by 13 s, too.

// shifted returns when a message that only one side has is due on the other side, for each earlier message that a tie has moved, and for
// a cover that only the world has.
func (c comparison) shifted(n backtest.Notification) (times []time.Time) {
	own, other := c.sidesOf(n)
	for _, first := range own {
		for _, moved := range other {
			if c.countsFrom(first, n) && c.isMovedByTie(first, moved) {
				times = append(times, n.Time.Add(moved.Time.Sub(first.Time)))
			}
		}
	}
	if c.isCoveredLate() {
		shift := c.coverEnded().Sub(c.failure.from)
		if slices.Contains(c.extra(), n) {
			shift = -shift
		}
		times = append(times, n.Time.Add(shift))
	}
	return times
}

// coverEnded returns the end of the parent's last failure before anybody heard of this one.
func (c comparison) coverEnded() time.Time {
	heard := c.failure.until
	for _, n := range c.arrived() {
		heard = earlier(heard, n.Time)
	}
	ended := c.failure.from
	for _, f := range c.world.fate.failures {
		if f.check == gateway && f.from.Before(heard) {
			ended = later(ended, f.until)
		}
	}
	return ended
}

// countsFrom reports whether a message may count from another one. It follows at once if earlier failures have used up its delay.
func (c comparison) countsFrom(first, n backtest.Notification) bool {
	if !isNear(first.Time, n.Time) {
		return n.Time.After(first.Time)
	}
	hasDelay := !slices.Contains(c.dueAtOnce(n.Time), n.To)
	return n.To != first.To && hasDelay && c.headStart(c.world.fate.catalog(c.world.files), n.Time) > 0
}

// followsTie reports whether the messages of two sides are the same one, which has moved with an earlier one.
func (c comparison) followsTie(a, b backtest.Notification) bool {
	if !isSame(a, b) || a.Kind == backtest.End {
		return false
	}
	if b.Time.Before(a.Time) {
		a, b = b, a
	}
	hasMovedAsFar := slices.ContainsFunc(c.shifted(a), func(at time.Time) bool { return isNear(at, b.Time) })
	waitsForChange := slices.ContainsFunc(c.changesPassed(a), func(change span) bool { return isNear(change.until, b.Time) })
	return hasMovedAsFar || waitsForChange
}

func (c comparison) isShiftedPastAChange(n backtest.Notification) bool {
	return len(c.changesPassed(n)) > 0
}

// changesPassed returns the changes that begin after a message is due on one side, and before it is due on the other.
func (c comparison) changesPassed(n backtest.Notification) []span {
	return slices.DeleteFunc(c.changes(n), func(change span) bool {
		return !slices.ContainsFunc(c.shifted(n), func(at time.Time) bool { return n.Time.Before(change.from) != at.Before(change.from) })
	})
}

// changes returns the times in which a message about this failure may be due for somebody else, or for nobody.
func (c comparison) changes(n backtest.Notification) []span {
	all := []span{{c.failure.until, never}}
	for _, s := range c.world.fate.silences {
		if events.Groups(nil).Silenced(&s, c.failure.check, s.From) {
			all = append(all, span{s.From, s.Until})
		}
	}
	for _, w := range c.hostFile().Windows {
		all = append(all, span{w.From, w.Until})
	}
	if len(c.hostFile().Parents) > 0 {
		for _, f := range c.world.fate.failures {
			if f.check == gateway && c.coversTheRest(f.span) {
				all = append(all, f.span)
			}
		}
	}
	for _, duty := range c.duties(n) {
		all = append(all, duty, span{duty.until, never})
	}
	return all
}

// coversTheRest reports whether at most one run of the check fits between the end of a change and that of the failure.
func (c comparison) coversTheRest(change span) bool {
	return c.failure.until.Sub(change.until) <= interval+timeout+leeway
}

// duties returns the hours, swaps and absences that decide whether the recipient of a message is on duty.
func (c comparison) duties(n backtest.Notification) []span {
	if n.Person == "" {
		return c.hoursOf(n.To)
	}
	var all []span
	for _, a := range c.world.fate.absences {
		if a.Person == n.Person || !c.namesPerson(n.Person) {
			all = append(all, span{a.From, a.Until})
		}
	}
	if c.namesPerson(n.Person) {
		return all
	}
	for _, s := range c.world.fate.swaps {
		all = append(all, span{s.From, s.Until})
	}
	return append(all, c.hoursOf(rota)...)
}

// namesPerson reports whether the check's file names a person. Other people hear of its failure through the rota.
func (c comparison) namesPerson(name string) bool {
	return slices.ContainsFunc(c.world.files.Checks, func(def events.Definition) bool {
		return def.Check == c.failure.check && slices.Contains(def.Recipients, events.PersonRecipient(name))
	})
}

func (c comparison) hoursOf(address string) (all []span) {
	for _, r := range c.world.files.Recipients {
		if r.Address != address {
			continue
		}
		for _, w := range r.When {
			all = append(all, span{w.From, w.Until})
		}
	}
	return all
}
