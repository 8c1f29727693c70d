package board

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// NoOutage reports whether a round says that too few sites saw the check down for an outage. A round that fails to end an outage is
// dismissed, too, and says the opposite.
func NoOutage(r events.Round) bool {
	duringOutage := r.Closing || r.Outage != ""
	enoughAgree := r.Agree > 0 && len(events.Sites(r.Votes, events.Down)) >= r.Agree
	return r.Verdict == events.Dismissed && !duringOutage && !enoughAgree
}

// dismissed lists the rounds of the last day in which a check was down for one node only, the newest first.
func (b *Board) dismissed(now time.Time) []events.Round {
	outages := map[events.Check][]*Span{}
	for _, s := range b.spans {
		if !s.Opened.IsZero() {
			outages[s.Check] = append(outages[s.Check], s)
		}
	}
	out := []events.Round{}
	for _, r := range b.rounds {
		contradicts := func(s *Span) bool { return s.Closed.IsZero() || b.isPartOf(r, s) }
		if now.Sub(r.Ended) < ShownFor && !slices.ContainsFunc(outages[r.Check], contradicts) {
			out = append(out, r)
		}
	}
	slices.SortFunc(out, func(a, b events.Round) int { return cmp.Or(b.Ended.Compare(a.Ended), strings.Compare(a.ID, b.ID)) })
	return out
}

// isPartOf reports whether a round was during an outage that has ended, or was its first sign: the next run of the check opened it.
func (b *Board) isPartOf(r events.Round, s *Span) bool {
	def := b.catalog.Checks[r.Check]
	firstSign := s.Opened.Add(-def.Interval.Duration() - def.Timeout.Duration())
	return !r.Ended.Before(firstSign) && r.Started.Before(s.Closed)
}
