//go:build upgrade

package upgrade

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// Two nodes of today's version decide about a heartbeat check. The third, of the last release, abstains, and goes on with its other checks.
func TestHeartbeatNextToTheLastRelease(t *testing.T) {
	t.Parallel()
	const name, check = "web.example", "db.example/backup"
	c := quick(t, format2)
	c.keyed = true
	s := c.start(t, name)
	s.replace(1, "")
	s.replace(2, "")
	rig.WritePing(t, s.nodes[1].Etc())
	rig.Write(t, filepath.Join(s.nodes[1].Etc(), "hosts.d", check), "expect: every 1h\ninterval: 3s\n")
	for _, step := range [][2]string{{"/fail", "DOWN backup"}, {"", "UP backup"}} {
		rig.Until(t, "a beat is accepted", func() bool { return rig.Beat(s.nodes[2].BeatURL(check)+step[0], "") })
		for _, to := range recipients { // A notice that is still unsent would share its mail with the next one.
			rig.Until(t, step[1]+" reaches "+to, func() bool {
				return slices.ContainsFunc(s.post.Letters(), func(l rig.Letter) bool {
					return slices.Contains(l.To, to) && strings.HasPrefix(l.Subject, step[1])
				})
			})
		}
	}
	s.down(name, 1)
	s.up(name, 1)
}
