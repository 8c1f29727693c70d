//go:build upgrade

package upgrade

import (
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// Today's arbiter writes into each vote which address the node used, and that of the last release doesn't. All nodes accept the events of
// both, and today's replay agrees with the rounds of both. The old replay doesn't: it builds the votes without addresses.
func TestVotesWithAddresses(t *testing.T) {
	t.Parallel()
	const name = "all.example"
	c := quick(t, format2)
	s := c.start(t, name)
	_, port, err := net.SplitHostPort(s.hosts[name].HTTPAddr())
	must(t, err)
	results := rig.Subscribe(t, s.nodes[0].Addr+":4222", events.AllResults)
	rig.Write(t, filepath.Join(s.nodes[0].Etc(), "hosts.d", name, "tcp"), fmt.Sprintf("interval: 3s\nagree: 3\nargs: [-H, localhost, -p, %q]\n", port))
	s.replace(1, "")
	rig.Until(t, "a result has an address", func() bool {
		return slices.ContainsFunc(results.Events(), func(e rig.TextEvent) bool { return strings.Contains(string(e.Data), events.AddressPrefix) })
	})
	binaries, seen := []string{c.binary, "", c.binary}, map[bool]bool{}
	for turn := 1; len(seen) < 2; turn++ {
		if turn > 12 {
			t.Fatalf("only one kind of arbiter has decided: %v", seen)
		}
		s.down(name, turn)
		s.up(name, turn)
		for _, o := range s.history(1) {
			seen[slices.ContainsFunc(o.Votes, func(v events.NodeVote) bool { return v.Address != "" })] = true
		}
		for i := 0; i < len(binaries) && len(seen) < 2; i++ { // The arbiter's lease ends up on another node.
			if i != turn%len(binaries) {
				s.replace(i, binaries[i])
			}
		}
	}
	rig.Until(t, "replay has all rounds, and agrees", func() bool {
		out, code := s.nodes[1].Run("replay", "--json")
		if code != 0 {
			t.Fatalf("replay: exit code %d: %s", code, out)
		}
		return strings.Contains(out, `"unkept": 0`)
	})
	for _, o := range s.history(1) {
		rig.Until(t, "the old node knows the outage "+o.Outage, func() bool {
			out, _ := s.nodes[0].Run("outages", "--json")
			return strings.Contains(out, o.Outage)
		})
	}
}
