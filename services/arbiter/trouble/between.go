package trouble

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A condition is something that is wrong between running nodes: some can't reach each other, a copy is behind, or one is too old.
type condition struct {
	why     string    // empty: all is well
	changed time.Time // since when something is wrong, or nothing; zero: no member has answered yet
}

func (c *condition) set(why string, now time.Time) {
	if c.changed.IsZero() || (why == "") != (c.why == "") {
		c.changed = now
	}
	c.why = why
}

// dueCondition begins and ends a trouble when the condition has lasted, or has been over, for these times.
func (s *State) dueCondition(m *keyState, c condition, begin, end time.Duration) (time.Time, events.TroubleEvent, bool) {
	since := moment.Later(c.changed, s.graceFrom)
	switch {
	case c.changed.IsZero():
	case m.open() == nil && c.why != "":
		return since.Add(begin), events.Began, true
	case m.open() != nil && c.why == "":
		return moment.Later(since, m.learned).Add(end), events.Ended, true
	}
	return time.Time{}, "", false
}

// describeCondition writes the reason. A condition also ends if one of its nodes stops, so over must be true then, too.
func (s *State) describeCondition(t *events.Trouble, c condition, over string) {
	if t.Event == events.Ended {
		t.Reason = over + ", after " + lasted(t, t.Time)
		return
	}
	t.Began = s.clock.Of(c.changed)
	t.Reason = c.why
}

// whoIsTooOld returns what a node reports about another that can't run beside it; empty: nothing. An old remote prober is no trouble.
func whoIsTooOld(all []events.Health) string {
	for _, h := range all {
		for _, p := range h.Problems {
			if problem.Code(p.Code) == problem.NodeLacksFeatures && p.Urgent {
				return p.Text
			}
		}
	}
	return ""
}
