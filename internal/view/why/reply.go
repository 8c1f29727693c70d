package why

import (
	"cmp"
	"slices"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// reply returns the incident's failed reply that is nearest to the time in question; nil if none is known. Results are soon gone, but the
// diagnosis of an outage keeps a reply from its beginning.
func (m *incident) reply() *cause.Reply {
	var all []cause.Reply
	if d := m.Diagnosis; d != nil && d.Reply != nil {
		all = append(all, *d.Reply)
	}
	for _, result := range m.Results {
		text := m.Replies[result.Result]
		if text != "" && m.includes(result) {
			all = append(all, cause.Reply{Node: result.Node, Time: result.Time, Text: text})
		}
	}
	if len(all) == 0 {
		return nil
	}
	return new(slices.MinFunc(all, func(a, b cause.Reply) int { return cmp.Compare(a.Time.Sub(m.At).Abs(), b.Time.Sub(m.At).Abs()) }))
}

// includes reports whether a result is one of the incident's votes, or arrived during it.
func (m *incident) includes(result events.NodeVote) bool {
	isVote := slices.ContainsFunc(m.votes, func(v events.NodeVote) bool { return v.Result == result.Result })
	return isVote || m.from(result.Time) == 0
}
