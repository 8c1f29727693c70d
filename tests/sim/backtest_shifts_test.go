package sim

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
)

// Escalations and answers count from the first notification. So if a tie moves a message by 13 s, later ones may move by 13 s, too.

// shifted returns when a message that only one side has is due on the other side, for each earlier message that a tie has moved.
func (c comparison) shifted(n backtest.Notification) (times []time.Time) {
	own := c.missing()
	other := c.extra()
	if slices.Contains(other, n) {
		own, other = other, own
	}
	for _, first := range own {
		for _, moved := range other {
			if n.Time.Sub(first.Time) > leeway && c.isMovedByTie(first, moved) {
				times = append(times, n.Time.Add(moved.Time.Sub(first.Time)))
			}
		}
	}
	return times
}

// followsTie reports whether the messages of two sides are the same one, which has moved with an earlier one.
func (c comparison) followsTie(a, b backtest.Notification) bool {
	if !isSame(a, b) || a.Kind == backtest.End {
		return false
	}
	if b.Time.Before(a.Time) {
		a, b = b, a
	}
	return slices.ContainsFunc(c.shifted(a), func(at time.Time) bool { return isNear(at, b.Time) }) || c.isShiftedPastAChange(a)
}

// isShiftedPastAChange reports whether a message is due before one of the changes on one side, and after it on the other.
func (c comparison) isShiftedPastAChange(n backtest.Notification) bool {
	return slices.ContainsFunc(c.shifted(n), func(at time.Time) bool {
		return slices.ContainsFunc(c.changes(), func(change time.Time) bool { return n.Time.Before(change) != at.Before(change) })
	})
}

// changes returns the moments from which other people may be due, or nobody.
func (c comparison) changes() []time.Time {
	all := []time.Time{c.failure.until}
	for _, s := range c.world.fate.silences {
		all = append(all, s.From)
	}
	for _, s := range c.world.fate.swaps {
		all = append(all, s.From, s.Until)
	}
	for _, a := range c.world.fate.absences {
		all = append(all, a.From, a.Until)
	}
	for _, h := range c.world.files.Hosts {
		for _, w := range h.Windows {
			all = append(all, w.From)
		}
	}
	for _, r := range c.world.files.Recipients {
		for _, w := range r.When {
			all = append(all, w.From, w.Until)
		}
	}
	return all
}
