package past

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Parts decides which summaries count for a reader of all checks, who can't keep them. It must get the days before the hours.
type Parts map[part]bool

// part is an hour or a day of one part of the checks.
type part struct {
	events.Period
	from int64
	n    int
}

func (p Parts) lacks(of events.Period, from time.Time, n int) bool {
	return !p[part{of, from.Unix(), n}] && !p[part{events.Day, from.Truncate(day).Unix(), n}]
}

// Take reports whether a message of the log counts, and remembers it.
func (p Parts) Take(s *events.Summaries) bool {
	counts := p.lacks(s.Period, s.From, s.Part)
	if counts {
		p[part{s.Period, s.From.Unix(), s.Part}] = true
	}
	return counts
}

// Lacks reports whether an arbiter's answer about an hour counts.
func (p Parts) Lacks(s *events.Summary) bool {
	return p.lacks(events.Hour, s.From, events.SummaryPart(s.Check))
}

// Gap returns the first day from a day on that has no summaries.
func (p Parts) Gap(from time.Time) time.Time {
	for n := range events.SummaryParts {
		if p[part{events.Day, from.Unix(), n}] {
			return p.Gap(from.Add(day))
		}
	}
	return from
}
