//go:build upgrade

package upgrade

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// Credentials that a released program made for a remote prober work for today's nodes: the prober's vote opens an outage. That of the last
// release needs no upgrade for this.
func TestReleasedRemoteProber(t *testing.T) {
	t.Parallel()
	eachFormat(t, func(t *testing.T, commit string) {
		const name, remote = "web.example", "tokyo"
		c := quick(t, commit)
		old := c.binary
		c.binary, c.keyed = "", true
		s := c.start(t, name)

		creds := filepath.Join(t.TempDir(), "prober.creds")
		s.nodes[0].Use(old) // for this command only
		s.mustRun("creds", "prober", remote, "-o", creds)
		s.nodes[0].Use("")
		prober := rig.NewRemote(t, "nats://"+s.nodes[0].Addr+":4222", creds)
		if commit == lastRelease {
			prober.Use(old)
		}
		prober.Start()
		results := rig.Subscribe(t, s.nodes[1].Addr+":4222", "dmonitor.results."+remote+".>")
		rig.Until(t, "the remote prober runs the check", func() bool { return len(results.Events()) > 0 })

		const all = "all.example" // It needs all four votes.
		rig.Write(t, filepath.Join(s.nodes[0].Etc(), "hosts.d", all, "tcp"), s.addHost(all, c.interval, 4))
		s.ready(0)
		s.down(all, 1)
		s.up(all, 1)
		s.finished(0)
		s.wantMails(all, map[events.Event]int{events.Opened: 1, events.Closed: 1})
		if !slices.ContainsFunc(s.history(0), func(o events.Outage) bool { return o.Host == all && len(o.Witnesses(events.Down)) == 4 }) {
			t.Error("no outage has the remote prober's vote")
		}
		prober.Stop()
	})
}
