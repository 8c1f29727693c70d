package round

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// Beyond so many decisions in a second, it is a storm.
	stormPerSecond = 20
	// leadInStorm is how long an arbiter leaves an event to the one whose turn it is.
	leadInStorm = 2 * time.Second
)

// Backlog has the proposals that wait to be written, and says which one is next. The zero value has none.
//
// Usually every arbiter proposes an event at once, and the fastest wins. In a storm that would be three writes for each event. So each
// check then has one arbiter that goes first, and the others write only what it has left.
type Backlog struct {
	OnDuty []string // see the function OnDuty; the caller keeps it up to date

	retries []Queued // They go first, so that only a write that keeps failing counts as stuck.
	own     []Queued
	others  []Queued // and removals, which can wait

	second  time.Time // when the present one began
	decided int       // in it
	before  int       // in the second before
}

// Queued is a proposal that waits to be written.
type Queued struct {
	Decision
	Since time.Time
	due   time.Time
}

// Add takes a proposal of a state.
func (b *Backlog) Add(s *State, d Decision, now time.Time) {
	q := Queued{Decision: d, Since: now, due: now}
	switch {
	case d.Kind == ProposeRemoved:
		b.others = append(b.others, q)
	case d.Try > 1:
		b.retries = append(b.retries, q)
	case b.countIsStorm(now) && !b.goesFirst(s, d.Check):
		q.due = now.Add(leadInStorm)
		b.others = append(b.others, q)
	default:
		b.own = append(b.own, q)
	}
}

// countIsStorm counts a decision, and reports whether there are many.
func (b *Backlog) countIsStorm(now time.Time) bool {
	if passed := now.Sub(b.second); passed >= time.Second {
		b.before = 0
		if passed < 2*time.Second {
			b.before = b.decided
		}
		b.second = now
		b.decided = 0
	}
	b.decided++
	return max(b.decided, b.before) > stormPerSecond || len(b.own) > 0 && now.Sub(b.own[0].Since) > leadInStorm
}

// goesFirst reports whether this arbiter is the one that proposes the events of a check in a storm.
func (b *Backlog) goesFirst(s *State, c events.Check) bool {
	if !slices.Contains(b.OnDuty, s.by) {
		return true
	}
	return b.OnDuty[c.Hash()%uint64(len(b.OnDuty))] == s.by
}

// IsEmpty reports whether no proposal waits.
func (b *Backlog) IsEmpty() bool { return len(b.retries)+len(b.own)+len(b.others) == 0 }

// Next returns the proposal to write now, while so many of the writers are busy. It drops those that another arbiter has got into the log.
func (b *Backlog) Next(s *State, busy, writers int, now time.Time) (Queued, bool) {
	b.dropSettled(s)
	for _, line := range []*[]Queued{&b.retries, &b.own, &b.others} {
		room := writers
		if line == &b.others {
			room /= 2 // A removal may wait for the configuration's leader, and no outage must wait for that.
		}
		if len(*line) > 0 && busy < room && !(*line)[0].due.After(now) {
			return pop(line), true
		}
	}
	return Queued{}, false
}

func (b *Backlog) dropSettled(s *State) {
	for _, line := range []*[]Queued{&b.retries, &b.own, &b.others} {
		for len(*line) > 0 && !(*line)[0].isPending(s) {
			pop(line)
		}
	}
}

func (q *Queued) isPending(s *State) bool {
	pending := Waits(s, q.Check)
	return pending != nil && pending.ID == q.Outage.ID
}

func pop(line *[]Queued) Queued {
	first := (*line)[0]
	(*line)[0] = Queued{}
	*line = (*line)[1:]
	if len(*line) == 0 {
		*line = nil
	}
	return first
}

// Beginnings returns the outages that are decided and not committed yet, the oldest first.
func Beginnings(s *State) (all []events.Uncommitted) {
	for _, c := range s.checks {
		if p := c.pending; p != nil && p.outage.Event == events.Opened {
			all = append(all, events.Uncommitted{By: s.by, Since: p.since, Outage: p.outage})
		}
	}
	slices.SortFunc(all, func(x, y events.Uncommitted) int {
		return cmp.Or(x.Since.Compare(y.Since), x.Outage.Check.Compare(y.Outage.Check))
	})
	return all
}

// Wake returns when Next has to be called although no write has ended; the zero time: never.
func (b *Backlog) Wake(now time.Time) time.Time {
	if len(b.others) > 0 && b.others[0].due.After(now) {
		return b.others[0].due
	}
	return time.Time{}
}

// WaitingSince returns since when the oldest proposal waits behind others that the log accepts. It is the zero time if none waits, and also
// if the log accepts nothing: that is no backlog.
func (b *Backlog) WaitingSince(s *State, now time.Time) (since time.Time) {
	if now.Sub(s.stored) >= events.UncommittedAfter {
		return since
	}
	for _, line := range [][]Queued{b.retries, b.own, b.others} {
		if len(line) > 0 {
			since = moment.Sooner(since, line[0].Since)
		}
	}
	return since
}
