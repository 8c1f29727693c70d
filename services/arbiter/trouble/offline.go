package trouble

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// onlineAfter is how long no node may be offline before that trouble ends. It is short, so that a notification that has waited for the
// uplink can say that it is over.
const onlineAfter = 2 * events.PresenceInterval

// setOffline records what a node's report says. Nodes behind one uplink lose it together, so all of them share one trouble. A node that
// restarts meanwhile stays in it.
func (s *State) setOffline(in NodePresent, now time.Time) {
	s.nodes[in.Node].offline = in.Offline
	isCutOff := in.Offline && in.Node == s.by
	var names []string
	for name, n := range s.nodes {
		if n.offline && now.Sub(n.lastSeen) < s.rules.Node {
			names = append(names, name)
		}
		if isCutOff && n.isRemote() { // It can't reach this node, so its grace begins when the uplink is back.
			n.missed = now
		}
	}
	if len(names) == 0 {
		s.offline.set("", now)
		return
	}
	slices.Sort(names)
	s.offline.set(events.Plural(len(names), "node")+" "+phrase.List(names)+" can't reach the Internet", now)
	s.lastOffline = now
}

// excuseAbstentions begins the grace of checks anew whose nodes abstain, while a node is offline. The operators hear of that instead.
func (s *State) excuseAbstentions(now time.Time) {
	if s.offline.why == "" {
		return
	}
	for _, b := range s.checks.blind {
		if b.code == troublecode.Abstains {
			b.since = now
		}
	}
}
