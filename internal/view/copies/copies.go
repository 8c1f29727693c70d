// Package copies finds out from the reports of the nodes whether every stream has the copies that it should have, why not, and how many
// nodes may fail. It counts the copies that exist, not those that the streams' settings ask for. It uses no clock and no network.
package copies

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/embed"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Patience is how long adding copies may take while none grows. That is time enough to edit nodes.txt on one node after the other.
const Patience = 2 * time.Minute

// Count describes the copies of all streams.
type Count struct {
	// MayFail is how many more nodes may fail, whichever they are, while the others can still store everything.
	MayFail int `json:"may_fail"`
	// Have and Want are the complete copies on nodes that are up, and those that there should be, of the stream that lacks the most.
	Have int `json:"have"`
	Want int `json:"want"`

	links         Links
	short         []string // the streams that lack more copies than those on nodes that are down
	cause, remedy string
	stuck         bool // waiting doesn't help
	grows         bool // a copy is being filled, and makes progress
}

// Of counts the copies. It returns nil if no node reports them: all their disks fail.
func Of(members []bus.Member) *Count {
	n := nodesOf(members)
	streams := map[string]embed.Holders{}
	grows := false
	for _, m := range n.up {
		for name, h := range m.Holders {
			grows = grows || h.Filling && !h.Stalled
			known := streams[name]
			h.Want = max(h.Want, known.Want)
			if !h.Leads && (known.Leads || len(known.On) >= len(h.On)) {
				h.On, h.Leads, h.Lacking = known.On, known.Leads, known.Lacking
			}
			streams[name] = h
		}
	}
	if len(streams) == 0 {
		return nil
	}
	c := &Count{MayFail: spare(n.storing, n.storing+len(n.failing)+len(n.silent)), grows: grows}
	for _, name := range slices.Sorted(maps.Keys(streams)) {
		h := streams[name]
		if len(h.On) == 0 { // Only nodes that don't say so can have it.
			h.On = n.unsaid[:min(len(n.unsaid), h.Want)]
		}
		have, down := n.count(name, h)
		if !h.Cache {
			c.MayFail = min(c.MayFail, spare(have, len(h.On)))
		}
		if cmp.Or(cmp.Compare(h.Want-have, c.Want-c.Have), cmp.Compare(h.Want, c.Want)) > 0 || c.Want == 0 {
			c.Have, c.Want = have, h.Want
		}
		if have+min(down, len(n.silent)) < h.Want {
			c.short = append(c.short, name)
		}
	}
	c.links = n.links
	c.MayFail = max(0, c.MayFail-len(c.links.Cuts)) // Two such nodes make no majority together.
	if len(c.short) > 0 {
		c.cause, c.remedy, c.stuck = n.why()
	}
	return c
}

// spare returns how many of those that work may fail, if more than half of all are needed.
func spare(work, all int) int { return max(0, work-(all/2+1)) }

// Problem describes the copies that are missing since that time; nil if none is, or if only nodes that are down have them: those nodes
// are reported anyway. adding reports whether nobody has to act yet. The problem is never urgent: the nodes that are up do all their work.
func (c *Count) Problem(since, now time.Time) (p *events.Problem, adding bool) {
	if c == nil || len(c.short) == 0 {
		return nil, false
	}
	what := strings.Join(c.short, ", ")
	if len(c.short) > 3 {
		what = events.Count(len(c.short), "stream")
	}
	have := fmt.Sprintf("%d of %d replicas of %s are complete", c.Have, c.Want, what)
	cause := have + "; " + c.cause
	if !c.stuck && (c.grows || now.Sub(since) < Patience) {
		return new(problem.New(problem.CopiesAdding, events.Problem{Cause: cause, Since: since, Text: "adding replicas: " + cause, Remedy: c.remedy})), true
	}
	return new(problem.New(problem.CopiesMissing, events.Problem{Cause: cause, Since: since, Text: "too few replicas: " + cause, Remedy: c.remedy})), false
}

// Sentence says whether the cluster has redundancy.
func (c *Count) Sentence() string {
	text := "no redundancy"
	if c.MayFail > 0 {
		text = "redundancy: " + events.Count(c.MayFail, "node") + " may fail"
	}
	text += fmt.Sprintf(" (replicas: %d of %d)", c.Have, c.Want)
	if cut := c.links.Sentence(); cut != "" {
		text += "; " + cut + ": open port 2929 between them"
	}
	if len(c.links.late) > 0 {
		text += "; no answer came in time from " + strings.Join(c.links.late, ", ")
	}
	return text
}
