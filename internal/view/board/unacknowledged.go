package board

import (
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Unacknowledged lists the checks of a host that are DOWN and that nobody has acknowledged, sorted.
func (b *Board) Unacknowledged(host string) []events.Check {
	out := []events.Check{}
	for _, s := range b.spans {
		if !events.SameHost(s.Host, host) || !s.unacknowledged() {
			continue
		}
		if _, defined := b.definition(s); defined {
			out = append(out, s.Check)
		}
	}
	slices.SortFunc(out, events.Check.Compare)
	return out
}

func (s Span) unacknowledged() bool {
	return !s.Opened.IsZero() && s.Closed.IsZero() && s.Acknowledged() == nil
}

// Together returns how many outages of a host can be acknowledged at once; 0: there are fewer than two.
func (b *Board) Together(host string) int {
	if n := len(b.Unacknowledged(host)); n > 1 {
		return n
	}
	return 0
}

// countTogether sets Together of the first outage of each host, so that a list has one button for all of them.
func countTogether(open []Span) {
	first, count := map[string]int{}, map[string]int{}
	for i, s := range open {
		if !s.unacknowledged() {
			continue
		}
		count[s.Host]++
		if count[s.Host] == 1 {
			first[s.Host] = i
		}
	}
	for host, n := range count {
		if n > 1 {
			open[first[host]].Together = n
		}
	}
}

// Postponed lists the checks of a host that are DOWN and whose acknowledgement ends by itself, sorted.
func (b *Board) Postponed(host string) (out []events.Check) {
	for _, s := range b.spans {
		if events.SameHost(s.Host, host) && s.Postponed() {
			out = append(out, s.Check)
		}
	}
	slices.SortFunc(out, events.Check.Compare)
	return out
}

// Postponed reports whether the outage is open, and its acknowledgement ends by itself.
func (s Span) Postponed() bool {
	by := s.Acknowledged()
	return by != nil && !by.Ends.IsZero() && !s.Opened.IsZero() && s.Closed.IsZero()
}

// AnyPostponed reports whether one of the host's outages is Postponed.
func (c Card) AnyPostponed() bool { return slices.ContainsFunc(c.Down, Span.Postponed) }

// stepOf returns a remark as a step in the story of its outage.
func stepOf(r events.Remark) Step {
	s := Step{r.Time, string(r.Kind), r.Reason, r.By}
	switch {
	case r.Ends.IsZero():
	case r.Kind == events.Unacknowledged:
		s.Text, s.By = "the acknowledgement ended: "+r.Reason, ""
	default:
		s.Text = strings.TrimSuffix("for "+events.Span(r.Ends.Sub(r.Time))+": "+r.Reason, ": ")
	}
	return s
}
