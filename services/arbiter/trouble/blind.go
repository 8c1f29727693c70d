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
	presumed map[events.Check]bool // listed by the open trouble, but not known here
	clear    time.Time             // since when no check is blind or presumed blind
}

// blindCheck is a blind check.
type blindCheck struct {
	events.BlindCheck
	code  troublecode.Code
	since time.Time
}

func (c *blindChecks) add(b events.BlindCheck, code troublecode.Code, now time.Time) {
	delete(c.presumed, b.Check)
	if old := c.blind[b.Check]; old != nil {
		old.BlindCheck = b
		old.code = code
		return
	}
	c.blind[b.Check] = &blindCheck{b, code, now}
}

func (c *blindChecks) drop(name events.Check, now time.Time) {
	if c.blind[name] == nil && !c.presumed[name] {
		return
	}
	delete(c.blind, name)
	delete(c.presumed, name)
	c.clear = now
}

func (c *blindChecks) configured(checks []events.Definition, now time.Time) {
	for name := range c.blind {
		if events.FindDefinition(checks, name) == nil {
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
func (s *State) setPresumed(t *events.Trouble) {
	clear(s.checks.presumed)
	for _, b := range t.Checks {
		if s.checks.blind[b.Check] == nil {
			s.checks.presumed[b.Check] = true
		}
	}
}

func (s *State) dueBlind(m *keyState) (time.Time, events.TroubleEvent, bool) {
	c, open := &s.checks, m.open()
	switch {
	case open == nil && len(c.blind) > 0:
		return moment.Later(c.first(nil), s.graceFrom).Add(s.rules.Blind), events.Began, true
	case open == nil:
	case len(c.blind)+len(c.presumed) == 0:
		return c.clear.Add(s.rules.Blind), events.Ended, true
	default:
		if first := c.first(open); !first.IsZero() {
			at := moment.Later(first, s.graceFrom).Add(s.rules.Blind)
			return moment.Later(at, open.Time.Add(s.rules.Again)), events.Grew, true
		}
	}
	return time.Time{}, "", false
}

// first returns since when a check is blind that an event doesn't include: the earliest time. It is zero if the event includes
// all blind checks. If the event could not list all, it includes as many as its total.
func (c *blindChecks) first(reported *events.Trouble) time.Time {
	listed := map[events.Check]bool{}
	if reported != nil {
		if reported.Total > len(reported.Checks) && len(c.blind) <= reported.Total {
			return time.Time{}
		}
		for _, b := range reported.Checks {
			listed[b.Check] = true
		}
	}
	var first time.Time
	for name, b := range c.blind {
		if !listed[name] && (first.IsZero() || b.since.Before(first)) {
			first = b.since
		}
	}
	return first
}

// describeBlind adds all checks to an event that are blind now.
func (s *State) describeBlind(t *events.Trouble) {
	if t.Event == events.Ended {
		t.Reason = "enough nodes can run every check again, after " + lasted(t, t.Time)
		return
	}
	all := make([]events.BlindCheck, 0, len(s.checks.blind))
	for _, b := range s.checks.blind {
		all = append(all, b.BlindCheck)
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
