package sim

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/backtest"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/batch"
)

// A backtest has one mailer and no latencies. If two things are due together, three real mailers may take them in another order: see the
// limits of package backtester. The examiner counts such close calls, and fails if there are many.

// isCloseCall reports whether latencies decide about the messages of a failure. Somebody is due just as it ends, or together with another
// check of its host: then either may be the one whose message waits.
func isCloseCall(r backtest.Run, name string) bool {
	i := slices.IndexFunc(r.Stories, func(s backtest.Story) bool { return nameOf(s.Check, s.Opened) == name })
	if i < 0 {
		return false
	}
	this := &r.Stories[i]
	saysDownNear := func(s *backtest.Story, at time.Time, within time.Duration) bool {
		return slices.ContainsFunc(s.Messages, func(m backtest.Message) bool { return m.Kind != backtest.End && m.Time.Sub(at).Abs() <= within })
	}
	for _, other := range r.Stories {
		isSibling := other.Check.Host == this.Check.Host && other.Check != this.Check
		isTogether := func(m backtest.Message) bool {
			return m.Kind != backtest.End && saysDownNear(this, m.Time, batch.DefaultWaits.Follow+leeway)
		}
		if isSibling && slices.ContainsFunc(other.Messages, isTogether) {
			return true
		}
	}
	return saysDownNear(this, this.Closed, leeway)
}

// comparison has what a backtest says about a failure, and what has arrived in a world.
type comparison struct {
	world   *lived
	failure *failure
	said    []backtest.Notification
	inboxes map[string][]backtest.Notification // about all failures, by name
}

// differByTies reports whether the backtest differs from some worlds, and in each the first difference is between two things that were due
// together. Any later message about that failure may follow from this one.
func differByTies(all ...comparison) (differs bool) {
	for _, c := range all {
		if alike(c.said, c.arrived(), leeway) {
			continue
		}
		if n, found := c.firstDifference(); !found || !c.isTie(n) {
			return false
		}
		differs = true
	}
	return differs
}

func (c comparison) arrived() []backtest.Notification { return c.inboxes[c.failure.name()] }

// firstDifference returns the earliest message that only the backtest has, or only the inboxes.
func (c comparison) firstDifference() (n backtest.Notification, found bool) {
	all := slices.Concat(without(c.said, c.arrived()), without(c.arrived(), c.said))
	if len(all) == 0 {
		return n, false
	}
	return slices.MinFunc(all, func(a, b backtest.Notification) int { return a.Time.Compare(b.Time) }), true
}

func without(all, others []backtest.Notification) []backtest.Notification {
	return slices.DeleteFunc(slices.Clone(all), func(n backtest.Notification) bool {
		return slices.ContainsFunc(others, func(o backtest.Notification) bool { return o.To == n.To && o.Kind == n.Kind && isNear(o.Time, n.Time) })
	})
}

func isNear(a, b time.Time) bool { return a.Sub(b).Abs() <= leeway }

func (c comparison) isTie(n backtest.Notification) bool {
	if n.Kind == backtest.End { // It may be late, but never missing.
		return c.waitsForAnother(n)
	}
	return c.waitsForAnother(n) || c.meetsAnswer(n) || c.meetsParent(n) || c.isBarelyAReminder(n)
}

// waitsForAnother reports whether the same messages have arrived, and one was due together with a message about another failure. Either may
// be the one that waits: for the pause of a storm, or for the other checks of its host.
func (c comparison) waitsForAnother(n backtest.Notification) bool {
	if !alike(c.said, c.arrived(), batch.DefaultWaits.Recover+leeway) {
		return false
	}
	isRival := func(o backtest.Notification) bool {
		return o.To == n.To && o.Time.Sub(n.Time).Abs() <= batch.DefaultPauses.First+leeway
	}
	return slices.ContainsFunc(c.world.fate.failures, func(f failure) bool {
		hostHasNews := f.check.Host == c.failure.check.Host && c.hasNewsAt(&f, n.Time)
		return f.check != c.failure.check && (hostHasNews || slices.ContainsFunc(c.inboxes[f.name()], isRival))
	})
}

// meetsAnswer reports whether a message was due just as somebody acknowledged the outage.
func (c comparison) meetsAnswer(n backtest.Notification) bool {
	return slices.ContainsFunc(c.world.bus.remarks, func(s stored[events.Remark]) bool {
		r := &s.message
		return r.Outage == c.failure.id() && r.Kind == events.Acknowledged && isNear(r.Time, n.Time)
	})
}

// meetsParent reports whether a message was due just as the parent of its host recovered, or as people heard of that parent.
func (c comparison) meetsParent(n backtest.Notification) bool {
	hasParent := slices.ContainsFunc(c.world.files.Hosts, func(h events.HostFile) bool { return h.Host == c.failure.check.Host && len(h.Parents) > 0 })
	return hasParent && slices.ContainsFunc(c.world.fate.failures, func(f failure) bool { return f.check == gateway && c.hasNewsAt(&f, n.Time) })
}

// hasNewsAt reports whether a failure has ended at about some moment, or somebody has got a message about it.
func (c comparison) hasNewsAt(f *failure, at time.Time) bool {
	return isNear(f.until, at) || slices.ContainsFunc(c.inboxes[f.name()], func(n backtest.Notification) bool { return isNear(n.Time, at) })
}

// isBarelyAReminder reports whether a reminder was due a minute after its recipient's last message. An earlier one is left out.
func (c comparison) isBarelyAReminder(n backtest.Notification) bool {
	return n.Kind == backtest.Reminder && slices.ContainsFunc(c.arrived(), func(o backtest.Notification) bool {
		return o.To == n.To && isNear(o.Time.Add(time.Minute), n.Time)
	})
}
