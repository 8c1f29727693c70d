package backlog

import (
	"cmp"
	"strings"
	"time"
)

// ready reports whether a notice may be due: it is its thread's speaker, and the thread waits for no result.
func (b *Book) ready(x *item, now time.Time) bool {
	return x.role == Alone || !now.Before(x.thread.led) && speaker(x.thread.items) == x
}

// first orders due notices: outages that last before ended ones; the oldest first.
func first(a, b *item) int {
	over := func(x *item) int {
		if x.role == Ends {
			return 1
		}
		return 0
	}
	return cmp.Or(over(a)-over(b), cmp.Compare(a.decided, b.decided), strings.Compare(a.id, b.id))
}

// leastTried orders due notices by the number of attempts.
func leastTried(a, b *item) int { return cmp.Or(cmp.Compare(a.round, b.round), first(a, b)) }

// agedEvery is how often old searches all notices.
const agedEvery = time.Minute

// Due returns the notices that have to be queued now, at most so many. They stay in the book until Remove.
func (b *Book) Due(now time.Time, most int) (due []string) {
	for len(b.free) > 0 && len(due) < most {
		x := b.free[0]
		b.free, x.released = b.free[1:], false
		if b.items[x.id] == x && b.ready(x, now) {
			due = append(due, x.id)
		}
	}
	for _, g := range b.groups {
		if len(due) >= most {
			return due
		}
		if now.Before(b.turn(g)) {
			continue
		}
		g.turns++
		order := first
		if g.turns%3 == 0 {
			order = leastTried
		}
		var best *item
		for x := range g.items {
			if b.ready(x, now) && !x.isLed(now) && (best == nil || order(x, best) < 0) {
				best = x
			}
		}
		g.due, g.by = now.Add(b.rules.Answer), b.node
		if best != nil {
			due = append(due, best.id)
			b.lead(best, now)
		}
	}
	return append(due, b.old(now, most-len(due))...)
}

// turn returns when this mailer has to queue the group's next notice.
func (b *Book) turn(g *group) time.Time {
	switch {
	case g.by == b.node:
		return g.due
	case g.moved.After(g.due):
		return g.moved.Add(b.rules.TakeOver)
	default:
		return g.due.Add(b.rules.TakeOver)
	}
}

// old returns notices that have reached GiveUp.
func (b *Book) old(now time.Time, most int) (due []string) {
	if now.Sub(b.aged) < agedEvery {
		return nil
	}
	limit := now.Add(-b.rules.GiveUp).UnixNano()
	for _, x := range b.items {
		if len(due) >= most {
			return due // The others come with the next call.
		}
		if x.since <= limit {
			due = append(due, x.id)
		}
	}
	b.aged = now
	return due
}

// Next returns when to call Due again; the zero time if nothing waits.
func (b *Book) Next(now time.Time) (at time.Time) {
	if len(b.free) > 0 {
		return now
	}
	for _, g := range b.groups {
		if t := b.turn(g); at.IsZero() || t.Before(at) {
			at = t
		}
	}
	return at
}
