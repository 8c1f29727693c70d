//go:build cluster

package cluster

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// Ann is on call, and the boss is notified of outages that last. The node that has notified ann dies while the boss's notification is due
// later: another node sends it, once. Of an outage that somebody acknowledges the boss isn't notified, nor of its end.
func TestEscalation(t *testing.T) {
	t.Parallel()
	const after = 12 * time.Second
	s := rig.SetStage(t, 3, interval)
	for _, n := range s.Nodes {
		rig.Write(t, filepath.Join(n.Etc(), "alert.d", "rota", "ops"), "")
		rig.Write(t, filepath.Join(n.Etc(), "alert.d", "boss@example.com"), "after: 12s\n")
		rig.Write(t, filepath.Join(n.Etc(), "oncall.d", "ops"), "weekly from 2020-01-06 09:00 Europe/Berlin ann@example.com\n")
		n.Start()
	}
	rig.WaitClients(t, s.Nodes)
	results := rig.Subscribe(t, s.Nodes[0].Addr+":4222", "dmonitor.results.>")
	s.WaitResults(t, results, 3)
	got := func() (all []string) {
		for _, m := range s.Inbox.Mails() {
			state, _, _ := strings.Cut(m.Subject, " ")
			for _, to := range m.To {
				all = append(all, state+" "+strings.TrimSuffix(to, "@example.com"))
			}
		}
		slices.Sort(all)
		return all
	}
	wait := func(what string, want ...string) {
		t.Helper()
		rig.Until(t, what, func() bool { return len(got()) >= len(want) })
		if all := got(); !slices.Equal(all, want) {
			t.Fatalf("%s: %q, want %q", what, all, want)
		}
	}

	down := time.Now()
	s.Host.Down()
	wait("those who are always notified", "DOWN ann", "DOWN ops")
	dead := -1
	rig.Until(t, "a node logs that it notified ann", func() bool {
		dead = slices.IndexFunc(s.Nodes, func(n *rig.Node) bool { return strings.Contains(n.Log(), "notified ann@example.com") })
		return dead >= 0
	})
	awaitRecorded(t, s.Nodes[0], "ann@example.com", "ops@example.com")
	s.Nodes[dead].Kill()
	wait("the boss", "DOWN ann", "DOWN boss", "DOWN ops")
	if took := time.Since(down); took < after {
		t.Errorf("the boss was notified after %v", took)
	}
	s.Nodes[dead].Start()
	s.Up(t)
	first := []string{"DOWN ann", "DOWN boss", "DOWN ops", "UP ann", "UP boss", "UP ops"}
	wait("the end", first...)
	// Otherwise the two outages would add up, and the boss would be due at once.
	rig.Until(t, "it is acknowledged in the pause", func() bool { _, code := s.Nodes[1].Run("ack", "127.0.0.1/tcp"); return code == 0 })

	down = time.Now()
	s.Host.Down()
	second := append(slices.Clone(first), "DOWN ann", "DOWN ops")
	slices.Sort(second)
	wait("the next outage", second...)
	rig.Until(t, "it is acknowledged", func() bool { _, code := s.Nodes[1].Run("ack", "127.0.0.1/tcp"); return code == 0 })
	if took := time.Since(down); took > after {
		t.Fatalf("this machine is too busy: it took %v", took)
	}
	time.Sleep(time.Until(down.Add(after + 3*time.Second))) // That nothing happens can't be waited for.
	out, _ := s.Nodes[1].Run("why", "127.0.0.1/tcp")
	for _, want := range []string{"boss@example.com was due after 12 s, but somebody had acknowledged it by then", "on call in rota ops"} {
		if !strings.Contains(strings.Join(strings.Fields(out), " "), want) {
			t.Errorf("dmonitor why doesn't say %q:\n%s", want, out)
		}
	}
	s.Up(t)
	second = append(second, "UP ann", "UP ops")
	slices.Sort(second)
	wait("its end", second...)
}
