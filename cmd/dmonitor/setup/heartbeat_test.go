package setup

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/setup/plan"
)

// A remote prober with the cluster's address would hide an outage that has reached nobody. The note doesn't show the address.
func TestProberWithTheClustersHeartbeat(t *testing.T) {
	t.Parallel()
	const address, other = "https://beat.test/hunter2", "https://beat.test/other"
	const variable, byName = plan.HeartbeatVar + "=" + address + "\n", `heartbeat_url: "` + heartbeatByName + `"`
	for _, c := range []struct {
		rule         string
		node, prober answer
		given        string
		noted        bool
	}{
		{"the node's secret", answer{"cluster": byName, "heartbeat": address + "\n"}, answer{"default": variable}, "", true},
		{"a secret for a file from git", answer{"heartbeat": address}, answer{"default": variable}, "", true},
		{"the node's file", answer{"cluster": "heartbeat_url: " + address, "heartbeat": other}, answer{"default": variable}, "", true},
		{"the node's variable", answer{"default": variable}, answer{"default": variable}, "", true},
		{"the given address", answer{}, answer{"default": variable}, address, true},
		{"the prober wasn't restarted", answer{"heartbeat": address}, answer{"environ": variable}, "", true},
		{"an address of its own", answer{"cluster": byName, "heartbeat": other}, answer{"default": variable}, "", false},
		{"no address at all", answer{}, answer{}, "", false},
	} {
		s, err := New(Options{Nodes: []string{"a.test"}, Probers: []string{"b.test"}, Heartbeat: c.given})
		if err != nil {
			t.Fatal(err)
		}
		s.want.Programs = []plan.Program{{Package: true, Arch: "amd64", Version: "1"}}
		for i, said := range []answer{c.node, c.prober} {
			m := s.machines[i]
			said["hostname"] = m.host
			said["systemd"] = "yes"
			said["dpkg"] = "amd64"
			if err := m.read(said, s.o); err != nil {
				t.Fatal(err)
			}
			if err := m.address(m.host, true); err != nil {
				t.Fatal(err)
			}
		}
		p, err := plan.Make(s.seen(), s.want)
		if err != nil {
			t.Fatalf("%s: %v", c.rule, err)
		}
		notes := strings.Join(p.Notes, "\n")
		if strings.Contains(notes, "keeps it going") != c.noted || strings.Contains(notes, "hunter2") {
			t.Errorf("%s: %q", c.rule, notes)
		}
	}
}
