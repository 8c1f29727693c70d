//go:build upgrade

package upgrade

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// ownPlugin is OK only if it gets the secret "shop".
const ownPlugin = "#!/bin/sh\n" + `[ "$DMONITOR_SECRET_SHOP" = ann:geheim ] && echo OK || echo FAIL no secret`

// Nodes of the last release run the web checks that a node of today publishes, and each version reads the secrets of the other one.
func TestSecretsNextToTheLastRelease(t *testing.T) {
	t.Parallel()
	const name = "shop.example"
	s, old, today := mixed(t, name)
	for _, n := range s.nodes {
		write(t, n, "plugins/check_own", ownPlugin, 0o755)
	}
	write(t, today, "secrets.d/shop", "ann:geheim\n", 0o600)
	write(t, old, "secrets.d/login", "bob:geheim\n", 0o600)
	address := s.hosts[name].HTTPAddr()
	write(t, today, "hosts.d/"+name+"/own", "interval: 3s\nsecrets: [shop]\n", 0o644)
	write(t, today, "hosts.d/"+name+"/web", "interval: 3s\nurl: http://"+address+"/\n", 0o644)
	write(t, old, "hosts.d/"+name+"/http", fmt.Sprintf("interval: 3s\nargs: [%q, --login-secret, login]\n", address), 0o644)
	s.reportOK([]int{1, 2, 3}, name, "own", "web", "http")
}

// The last release writes the host's address into a check with secrets, and today's leaves that to the merge. Whichever has published the
// check, nodes of both versions run it at that address.
func TestAddressOfACheckWithSecretsNextToTheLastRelease(t *testing.T) {
	t.Parallel()
	s, old, today := mixed(t, "shop.example")
	for _, n := range s.nodes {
		write(t, n, "plugins/check_own", "#!/bin/sh\n"+`[ "$1" = 127.0.0.7 ] && echo OK || echo FAIL it got "$1"`, 0o755)
	}
	write(t, old, "secrets.d/shop", "ann:geheim\n", 0o600)
	for host, n := range map[string]*rig.Node{"old.example": old, "today.example": today} {
		write(t, n, "hosts.d/"+host+"/_host", "address: 127.0.0.7\n", 0o644)
		write(t, n, "hosts.d/"+host+"/own", "interval: 3s\nsecrets: [shop]\n", 0o644)
		s.reportOK([]int{1, 2, 3}, host, "own")
	}
}

// reportOK waits until the nodes with these numbers have a new result OK for these checks of a host.
func (s *stage) reportOK(nodes []int, host string, tests ...string) {
	s.t.Helper()
	results := rig.Subscribe(s.t, s.nodes[0].Addr+":4222", events.AllResults)
	for _, node := range nodes {
		for _, test := range tests {
			subject := fmt.Sprintf("dmonitor.results.node-%d.%s.%s", node, test, host)
			rig.Until(s.t, "an OK on "+subject, func() bool {
				return slices.ContainsFunc(results.Events(), func(e rig.TextEvent) bool {
					var r events.Result
					return e.Subject == subject && json.Unmarshal(e.Data, &r) == nil && r.Status == events.OK
				})
			})
		}
	}
}
