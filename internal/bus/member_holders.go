package bus

import (
	"cmp"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus/embed"
)

// askHolders is the question that makes members report who has the copies of each stream.
const askHolders = "holders"

// holdersWait is how long a report waits for the stores. A member whose disk begins to hang must still answer.
const holdersWait = 750 * time.Millisecond

type holders = map[string]embed.Holders

// holders returns who has each stream, and how many copies this list of nodes calls for; nil if the stores don't answer.
func (m *member) holders(list []embed.Listed) holders {
	found := make(chan holders, 1)
	go func() { found <- m.srv.Holders() }()
	select {
	case have := <-found:
		out := holders{}
		for _, s := range streams(cmp.Or(distinct(list), len(m.srv.Nodes()))) {
			h := have[s.Name]
			h.Want, h.Cache = s.Replicas, isCache(s)
			out[s.Name] = h
		}
		return out
	case <-time.After(holdersWait):
		return nil
	}
}

// distinct returns how many nodes a list has. A node may have several lines.
func distinct(list []embed.Listed) int {
	nodes := map[string]bool{}
	for _, l := range list {
		nodes[cmp.Or(l.Name, l.Addr)] = true
	}
	return len(nodes)
}
