package unheard

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/trait"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Whoever has set up calls doesn't expect a mail or a chat to wake her. So if the first round of calls was in vain, such copies don't count.

const (
	// othersWithin is how soon somebody else has to be due for the round to wait for her.
	othersWithin = 15 * time.Minute
	// A call has no delivery while Twilio is down. It counts as failed when it has been due for callTakes, or for triesTake if it rings again.
	callTakes = 5 * time.Minute
	triesTake = 15 * time.Minute
)

// callRound is how far the first round of calls has come. Its times are readings of outage.downTime.
type callRound struct {
	dueAt  map[string]time.Duration // by address
	inVain []string                 // the calls, sorted; empty until the round is over
	overAt time.Duration
}

// Acknowledgeable takes the calls that people can acknowledge. Only their encrypted settings say that.
func (w *Witness) Acknowledgeable(calls []string) { w.calls = calls }

func (w *Witness) canAcknowledge(address string) bool { return has(w.calls, address) }

func has(addresses []string, address string) bool {
	return slices.ContainsFunc(addresses, func(a string) bool { return events.SameRecipient(a, address) })
}

// results is what the deliveries of a series say about its calls.
type results struct {
	tried   []string // the addresses that have a result
	missed  []string // the calls among them that were in vain
	failed  []oncall.Unreached
	inHands bool // an incident manager has it, or somebody has answered a call that she needn't acknowledge
}

func (w *Witness) resultsOf(c *outageCase, s *story) (r results) {
	answered := w.lastAnswered(c, s)
	for _, v := range w.verdictsOf(c, s) {
		if !v.accepted && v.failure == "" {
			continue
		}
		r.tried = append(r.tried, v.to)
		traits := trait.OfRecipient(v.to)
		if v.at.Before(answered) && !traits.Incidents {
			continue
		}
		if v.accepted && !v.unproven {
			r.inHands = r.inHands || traits.Rings
			continue
		}
		if w.canAcknowledge(v.to) {
			r.missed = append(r.missed, v.to)
		}
		failedBefore := slices.ContainsFunc(r.failed, func(u oncall.Unreached) bool { return u.Address == v.to })
		if !v.accepted && !failedBefore {
			r.failed = append(r.failed, oncall.Unreached{Address: v.to, Since: v.at})
		}
	}
	return r
}

// verdictsOf returns those of an outage, of its series and of the news that the check is flapping, the oldest first.
func (w *Witness) verdictsOf(c *outageCase, s *story) []verdict {
	all := maps.Clone(s.verdicts)
	for _, e := range c.earlier {
		maps.Copy(all, w.story(e.id).verdicts)
	}
	if c.repeated || s.isSuppressedBy(events.ByFlapping) {
		maps.Copy(all, w.latestFlapNews(c.outage).verdicts)
	}
	return slices.SortedFunc(maps.Values(all), func(a, b verdict) int { return cmp.Or(a.at.Compare(b.at), strings.Compare(a.to, b.to)) })
}

// lastAnswered returns up to when calls are done with: an earlier outage was acknowledged then, or "Remind me" ran out.
func (w *Witness) lastAnswered(c *outageCase, s *story) (at time.Time) {
	if by := w.earlierAnswer(c.outage); by != nil {
		at = moment.Earlier(by.Time, c.opened)
	}
	if lapsed := cmp.Or(events.AcknowledgedBy(c.id, s.answers), oncall.Undoing(c.id, s.answers)); lapsed != nil {
		at = moment.Later(at, lapsed.Ends)
	}
	return at
}

// followCalls notes when the first round is over: a call was in vain, none is under way, and nobody else is due soon.
func (v *covers) followCalls(c *outageCase, r *results, start time.Time) {
	if len(c.calls.inVain) > 0 {
		return
	}
	inVain := r.missed
	due, standIns := c.whoGetsIt(r, start, v.now)
	asked := slices.Concat(due, standIns)
	underWay := false
	for _, to := range asked {
		switch {
		case !v.canAcknowledge(to), has(r.tried, to):
		case !c.isOverdue(to):
			underWay = true
		case has(due, to) && !c.mayBeNew(to):
			inVain = append(inVain, to)
		}
	}
	if underWay || len(inVain) == 0 {
		return
	}
	isSomebodyElse := func(to string) bool { return isPerson(to) && !has(asked, to) && !has(r.tried, to) }
	if !slices.ContainsFunc(slices.Concat(c.whoGetsIt(r, start, v.now.Add(othersWithin))), isSomebodyElse) {
		c.calls = callRound{inVain: oncall.Once(inVain), overAt: c.downTime()}
	}
}

func (c *outageCase) whoGetsIt(r *results, start, at time.Time) (due, standIns []string) {
	due, _ = c.whoIsDue(start, at)
	for _, s := range oncall.WalkFallback(c.catalog, oncall.Progress{Recipients: c.recipients, Start: start, Failed: r.failed}, at).StandIns {
		standIns = append(standIns, s.Address)
	}
	return due, standIns
}

// isOverdue reports whether a call should have a result by now. The first question starts its time.
func (c *outageCase) isOverdue(call string) bool {
	if c.calls.dueAt == nil {
		c.calls.dueAt = map[string]time.Duration{}
	}
	if _, known := c.calls.dueAt[call]; !known {
		c.calls.dueAt[call] = c.downTime()
	}
	takes := callTakes
	if c.catalog.Recipient(call).RingsAgain {
		takes = triesTake
	}
	return c.downTime()-c.calls.dueAt[call] >= takes
}

// mayBeNew reports whether an edit may have added a call during the outage. Mailers don't always ring then.
func (c *outageCase) mayBeNew(call string) bool {
	def, _ := c.catalog.Definition(c.Check)
	return moment.Later(def.Edited, c.catalog.Recipient(call).Edited).After(c.began)
}

// sleptThrough reports whether the first round of calls has been over for Patience.
func (c *outageCase) sleptThrough() bool {
	return len(c.calls.inVain) > 0 && c.downTime()-c.calls.overAt >= Patience
}

// callsMayDecide reports whether an outage that has reached somebody may yet become unheard, such as by a call after two hours.
func (w *Witness) callsMayDecide(c *outageCase, s *story, now time.Time) bool {
	if by := events.AcknowledgedBy(c.id, s.answers); by != nil && by.Ends.IsZero() {
		return false
	}
	r := w.resultsOf(c, s)
	hasCalls := len(r.missed) > 0 || slices.ContainsFunc(oncall.All(c.catalog, c.recipients, now), w.canAcknowledge)
	return hasCalls && !r.inHands
}
