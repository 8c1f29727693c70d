package trouble

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// blindChecks has the checks that too few sites can run.
type blindChecks struct {
	blind    map[events.Check]*blindCheck
	presumed map[events.Check]bool   // listed by the open trouble, but not known here
	clear    time.Time               // since when anyCounts is false
	covers   func(events.Check) bool // see Covered; nil: nothing is

	definitions []events.Definition // see Configured
}

// blindCheck is a blind check.
type blindCheck struct {
	events.BlindCheck
	code    troublecode.Code
	since   time.Time // or the end of its last silence or maintenance, if that is later
	covered bool

	reported time.Time // when MistakeOn last reported the mistake
}

func (c *blindChecks) isCovered(name events.Check) bool { return c.covers != nil && c.covers(name) }

// cover notes which checks are in a silence or maintenance. When that ends, a check's grace begins again.
func (c *blindChecks) cover(covers func(events.Check) bool, now time.Time) {
	if c.anyCounts() {
		c.clear = now
	}
	c.covers = covers
	for name, b := range c.blind {
		if b.covered {
			b.since = now
		}
		b.covered = c.isCovered(name)
	}
}

// anyCounts reports whether a check is blind, and in no silence or maintenance. Presumed ones always count: an arbiter that has any
// doesn't know all results.
func (c *blindChecks) anyCounts() bool {
	for _, b := range c.blind {
		if !b.covered {
			return true
		}
	}
	return len(c.presumed) > 0
}

func (c *blindChecks) add(b events.BlindCheck, code troublecode.Code, now time.Time) {
	delete(c.presumed, b.Check)
	if old := c.blind[b.Check]; old != nil {
		old.BlindCheck = b
		old.code = code
		return
	}
	c.blind[b.Check] = &blindCheck{BlindCheck: b, code: code, since: now, covered: c.isCovered(b.Check)}
}

func (c *blindChecks) drop(name events.Check, now time.Time) {
	if b := c.blind[name]; b != nil && !b.covered || c.presumed[name] {
		c.clear = now
	}
	delete(c.blind, name)
	delete(c.presumed, name)
}

func (c *blindChecks) configured(checks []events.Definition, now time.Time) {
	c.definitions = checks
	for name, b := range c.blind {
		isConfigured, hasMistake := events.FindDefinition(checks, name) != nil, b.MistakeOn != ""
		if isConfigured == hasMistake { // The file was corrected, or the check was removed.
			c.drop(name, now)
		}
	}
	for name := range c.presumed {
		if events.FindDefinition(checks, name) == nil {
			c.drop(name, now)
		}
	}
}

// Presumed returns the checks that are blind according to the open trouble, but not known to be blind here. The caller passes
// those that enough sites can run in NotBlind.
func Presumed(s *State) []events.Check {
	var names []events.Check
	for name := range s.checks.presumed {
		names = append(names, name)
	}
	return names
}

// setPresumed marks the checks of an event as presumed blind, unless they are known to be blind.
func (s *State) setPresumed(t *events.Trouble, now time.Time) {
	clear(s.checks.presumed)
	for _, b := range t.Checks {
		switch {
		case s.checks.blind[b.Check] != nil:
		case b.MistakeOn != "":
			s.checks.addMistake(b, now)
		default:
			s.checks.presumed[b.Check] = true
		}
	}
}

func (s *State) dueBlind(m *keyState) (time.Time, events.TroubleEvent, bool) {
	c, open := &s.checks, m.open()
	if open != nil && !c.anyCounts() {
		return c.clear.Add(s.rules.Sight), events.Ended, true
	}
	first := c.first(open)
	if first.IsZero() {
		return time.Time{}, "", false
	}
	at := moment.Later(first, s.graceFrom).Add(s.rules.Blind)
	if open == nil {
		return at, events.Began, true
	}
	return moment.Later(at, open.Time.Add(s.rules.Again)), events.Grew, true
}

// first returns since when a check is blind that an event doesn't include: the earliest time. It is zero if the event includes
// all blind checks. If the event could not list all, it includes as many as its total.
func (c *blindChecks) first(reported *events.Trouble) time.Time {
	listed := map[events.Check]bool{}
	if reported != nil {
		for _, b := range reported.Checks {
			listed[b.Check] = true
		}
	}
	var first time.Time
	counted := 0
	for name, b := range c.blind {
		if b.covered {
			continue
		}
		counted++
		if !listed[name] {
			first = moment.Sooner(first, b.since)
		}
	}
	if reported != nil && reported.Total > len(reported.Checks) && counted <= reported.Total {
		return time.Time{}
	}
	return first
}

// describeBlind adds all checks to an event that are blind now, and in no silence or maintenance.
func (s *State) describeBlind(t *events.Trouble) {
	if t.Event == events.Ended {
		t.Reason = "enough nodes can run every check again, after " + lasted(t, t.Time)
		if n := len(s.checks.blind); n > 0 {
			t.Code = string(troublecode.Covered)
			t.Reason += ", except for " + events.Count(n, "check") + " in a silence or maintenance"
		}
		return
	}
	all := make([]events.BlindCheck, 0, len(s.checks.blind))
	for _, b := range s.checks.blind {
		if !b.covered {
			all = append(all, b.BlindCheck)
		}
	}
	slices.SortFunc(all, func(a, b events.BlindCheck) int {
		return a.Check.Compare(b.Check)
	})
	if t.Event == events.Began {
		t.Began = s.clock.Of(s.checks.first(nil))
	}
	t.Total = len(all)
	t.Checks = all[:min(len(all), events.MaxBlindListed)]
	t.Code = string(s.checks.blind[all[0].Check].code)
	t.Reason = whyBlind(all)
}
