//go:build upgrade

package upgrade

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// Somebody skips a release. While a node of format 3 is left, nobody can begin to use people's steps, alerts or "Remind me", and outages are
// notified as before. The files come into force by themselves when that node is upgraded.
func TestPagingWaitsForTheLastNode(t *testing.T) {
	t.Parallel()
	c := quick(t, format3)
	c.keyed = true
	s := c.start(t, "db.example")
	s.replace(0, "")
	s.replace(1, "")
	n, last := s.nodes[0], "node-3"
	for name, text := range map[string]string{"people.d/ann": "notify: [ann@example.com]\n", "inbound.d/prometheus": ""} {
		rig.Write(t, filepath.Join(n.Etc(), name), text)
		rig.Until(t, name+" is reported", func() bool {
			out, _ := n.Run("status")
			return slices.ContainsFunc(strings.Split(out, "\n"), func(l string) bool {
				return strings.Contains(l, name) && strings.Contains(l, "needs a newer dmonitor on "+last)
			})
		})
	}
	s.hosts["db.example"].Down()
	rig.Until(t, "the outage is notified", func() bool { return s.mentions("db.example", recipients[0]) > 0 })
	for _, command := range [][]string{{"alert", "shop", "No orders"}, {"ack", "db.example/tcp", "--for", "1h"}} {
		if _, out, code := n.RunAll(command...); code == 0 || !strings.Contains(out, "needs a newer dmonitor on "+last) {
			t.Errorf("%s beside an older node: exit code %d\n%s", command[0], code, out)
		}
	}

	s.replace(2, "")
	rig.Until(t, "ann can be alerted", func() bool { _, code := n.Run("alert", "shop", "No orders", "--to", "ann"); return code == 0 })
	rig.Until(t, "ann has the alert", func() bool {
		return slices.ContainsFunc(s.post.Letters(), func(l rig.Letter) bool {
			return slices.Contains(l.To, "ann@example.com") && strings.HasPrefix(l.Header.Get("Subject"), "DOWN No orders")
		})
	})
	if out, code := n.Run("ack", "db.example/tcp", "--for", "1h"); code != 0 {
		t.Errorf("ack --for after the upgrade: exit code %d\n%s", code, out)
	}
}
