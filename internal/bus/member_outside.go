package bus

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/bus/embed"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// standing is what a member knows about its place in the cluster.
type standing struct {
	me         string
	listed     []embed.Listed
	unlistedBy []string // the members whose lists lack this one
	firstStart bool     // it has never been in this cluster
}

// reportOutside reports why this member is not one of the cluster, for as long as that lasts.
func (m *member) reportOutside(unlistedBy []string) {
	hadJoined := slices.Contains(m.srv.Had(), markerBucket)
	m.mu.Lock() // Also during the report, so that an older finding never replaces a newer one.
	defer m.mu.Unlock()
	s := standing{me: m.o.Node, listed: m.memberList.now, unlistedBy: unlistedBy, firstStart: !hadJoined && !m.settled.Load()}
	m.report(map[string]*events.Problem{problem.KindJoin: s.problem()})
}

// problem returns nil for a member of the cluster, also if it has lost the others: that is a lost majority.
func (s standing) problem() *events.Problem {
	var silent, refusing []string
	accepted := false
	for _, l := range s.listed {
		switch {
		case l.Why != "":
			refusing = append(refusing, fmt.Sprintf("%s (%s)", l.Addr, l.Why))
		case l.Name == "":
			silent = append(silent, l.Addr)
		case l.Name != s.me:
			accepted = true
		}
	}
	switch {
	case len(s.unlistedBy) > 0: // It isn't urgent, because it lasts for a while whenever people add or remove a node.
		return new(problem.New(problem.NodeUnlisted, events.Problem{
			Cause:  strings.Join(s.unlistedBy, ", "),
			Text:   "this node is not in the nodes.txt (or DMONITOR_NODES) of " + strings.Join(s.unlistedBy, ", ") + ", so they don't count it as one of them",
			Remedy: "add it on every node, or stop dmonitor on this node",
		}))
	case len(refusing) > 0 && (s.firstStart || !accepted):
		return new(problem.New(problem.JoinRefused, events.Problem{
			Cause: strings.Join(refusing, ", "), Urgent: true,
			Text:   "this node can't join " + strings.Join(refusing, ", "),
			Remedy: "copy the same cluster.key to every node",
		}))
	case len(silent) > 0 && s.firstStart:
		return new(problem.New(problem.JoinUnanswered, events.Problem{
			Cause: strings.Join(silent, ", "), Urgent: true,
			Text:   "this node hasn't joined the nodes in nodes.txt: no answer from " + strings.Join(silent, ", "),
			Remedy: "start dmonitor there, with the same nodes.txt and cluster.key, and open that port in the firewalls",
		}))
	default:
		return nil
	}
}
