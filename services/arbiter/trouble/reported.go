package trouble

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Uncertified has the problems with certificates that the nodes report, each once. The caller passes it regularly.
type Uncertified struct{ Problems []events.Problem }

func (Uncertified) input() {}

// RefusedSenders has one problem for each sender that has used a former key for too long. The caller passes it regularly.
type RefusedSenders struct{ Problems []events.Problem }

func (RefusedSenders) input() {}

// reportedProblems sums up the nodes' problems for a trouble that only passes them on.
type reportedProblems struct {
	count   int
	oldest  time.Time
	newest  events.Problem
	changed time.Time // since when there is a problem, or none
}

func (c *reportedProblems) set(all []events.Problem, now time.Time) {
	next := reportedProblems{count: len(all), changed: c.changed}
	if next.changed.IsZero() || (next.count == 0) != (c.count == 0) {
		next.changed = now
	}
	for i, p := range all {
		if i == 0 || p.Since.Before(next.oldest) {
			next.oldest = p.Since
		}
		if i == 0 || p.Since.After(next.newest.Since) {
			next.newest = p
		}
	}
	*c = next
}

// dueReported returns the next event, which waits in case that the problem goes or comes back. A problem that began after the last event is news.
func (s *State) dueReported(m *keyState, c reportedProblems, waitToBegin, waitToEnd time.Duration) (time.Time, events.TroubleEvent, bool) {
	open := m.open()
	switch {
	case c.changed.IsZero():
	case open == nil && c.count > 0:
		return moment.Later(c.changed, s.graceFrom).Add(waitToBegin), events.Began, true
	case open != nil && c.count == 0:
		return moment.Later(c.changed, m.learned).Add(waitToEnd), events.Ended, true
	case open != nil && c.newest.Since.After(open.Time):
		return moment.Later(c.newest.Since, m.learned).Add(waitToBegin), events.Grew, true
	}
	return time.Time{}, "", false
}

func (c *reportedProblems) describe(t *events.Trouble, ended string) {
	if t.Event == events.Ended {
		t.Reason = ended + ", after " + lasted(t, t.Time)
		return
	}
	if t.Event == events.Began && !c.oldest.IsZero() && c.oldest.Before(t.Time) {
		t.Began = c.oldest
	}
	t.Quotes = troublecode.Fingerprint(c.newest)
	t.Reason = c.newest.Text + "; " + c.newest.Remedy
	if c.count > 1 {
		t.Reason = events.Count(c.count, "problem") + "; the newest: " + t.Reason
	}
}
