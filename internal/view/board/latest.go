package board

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/fold"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// An outage may begin with a certificate that expires, and go on with a server that is dead. So people read its latest reason.

// Failing returns the latest results of the nodes that report a check DOWN now, sorted by node.
func (b *Board) Failing(c events.Check, now time.Time) []events.NodeVote {
	return downVotes(b.Latest(c, now))
}

func downVotes(all []events.NodeVote) []events.NodeVote {
	return slices.DeleteFunc(slices.Clone(all), func(v events.NodeVote) bool { return v.Vote != events.Down })
}

// LatestVotes returns the DOWN votes that say why the check is down: the present ones, or else those that opened the outage.
func (s Span) LatestVotes() []events.NodeVote {
	if len(s.Failing) > 0 {
		return s.Failing
	}
	return downVotes(s.Votes)
}

// LatestOutput returns the output of the first of LatestVotes. An alert has none.
func (s Span) LatestOutput() string { return worst(s.LatestVotes()).Output }

// HasNewReason reports whether a node now fails in words that no node used when the outage opened. Measurements don't count.
func (s Span) HasNewReason() bool {
	first := downVotes(s.Votes)
	return slices.ContainsFunc(s.Failing, func(now events.NodeVote) bool {
		return !slices.ContainsFunc(first, func(then events.NodeVote) bool { return fold.SameCause(now.Output, then.Output) })
	})
}
