package view

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
)

// findCopies reports the copies that are missing now. The arbiters know since when.
func (s *Status) findCopies(now time.Time) []Finding {
	since := now
	for _, p := range s.Problems {
		if p.Kind == problem.KindCopies {
			since = moment.Earlier(since, p.Since)
		}
	}
	p, adding := s.Copies.Problem(since, now)
	s.AddingCopies = adding
	if p == nil {
		return nil
	}
	return []Finding{{What: "COPIES", Text: p.Text, Remedy: p.Remedy, Later: adding}}
}
