//go:build cluster

package cluster

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/services/arbiter/unheard"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// deadMansSwitch counts the outgoing heartbeats by their path.
type deadMansSwitch struct {
	*httptest.Server
	mu    sync.Mutex
	beats map[string]int
}

func newDeadMansSwitch(t *testing.T) *deadMansSwitch {
	d := &deadMansSwitch{beats: map[string]int{}}
	d.Server = httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.beats[strings.TrimPrefix(r.URL.Path, "/")]++
	}))
	t.Cleanup(d.Close)
	return d
}

func (d *deadMansSwitch) from(n *rig.Node) int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.beats[n.Addr]
}

// awaitLog waits until a node's log has a text so many times. That may take longer than the rig's patience.
func awaitLog(t *testing.T, n *rig.Node, text string, times int, within time.Duration) {
	t.Helper()
	for deadline := time.Now().Add(within + rig.Patience); strings.Count(n.Log(), text) < times; <-time.After(time.Second) {
		if time.Now().After(deadline) {
			t.Fatalf("%s has not logged %q", n.Addr, text)
		}
	}
}

// The only recipient's pattern doesn't match the host, and there is no operator. Nothing else is wrong, so only the second opinion can stop
// the heartbeats. A node that restarts meanwhile hasn't judged yet, and sends none either. An acknowledgement starts them all again.
func TestUnheardOutageStopsEveryHeartbeat(t *testing.T) {
	t.Parallel()
	const found, stopped = "nobody has heard that 127.0.0.1/tcp is down: it has no recipients", ": an outage has reached nobody"
	outside := newDeadMansSwitch(t)
	s := rig.SetStage(t, 3, interval)
	for _, n := range s.Nodes {
		if ops := filepath.Join(n.Etc(), "alert.d/ops@example.com"); os.Remove(ops) == nil {
			rig.Write(t, ops, "hosts: [db.example.com]\n")
		}
		n.Set("DMONITOR_HEARTBEAT_URL", outside.URL+"/"+n.Addr)
		n.Start()
	}
	for _, n := range s.Nodes {
		rig.Until(t, "a first heartbeat", func() bool { return outside.from(n) > 0 })
	}

	s.Host.Down()
	before := map[*rig.Node]int{}
	for _, n := range s.Nodes {
		awaitLog(t, n, found, 1, 2*unheard.Patience)
		awaitLog(t, n, stopped, 1, time.Minute) // Its next heartbeat was due.
		before[n] = outside.from(n)
		if code, text := n.Get("/readyz"); code != http.StatusOK || !strings.Contains(text, "problem: nobody has heard") {
			t.Errorf("/readyz of %s: %d %s", n.Addr, code, text)
		}
		if _, text := n.Get("/metrics"); !strings.Contains(text, "\ndmonitor_outages_unheard 1\n") {
			t.Errorf("the metrics of %s don't count it", n.Addr)
		}
	}
	rig.Until(t, "status says it, once", func() bool {
		out, _ := s.Nodes[0].Run("status")
		return strings.Contains(out, "NOT OK") && strings.Count(out, "UNHEARD") == 1
	})

	restarted := s.Nodes[2]
	restarted.Stop()
	restarted.Start()
	awaitLog(t, restarted, stopped, 2, 0)
	for _, n := range s.Nodes {
		if got := outside.from(n); got != before[n] {
			t.Errorf("%s has sent %d heartbeats while the outage was unheard", n.Addr, got-before[n])
		}
	}

	rig.Until(t, "the acknowledgement is stored", func() bool { _, code := s.Nodes[1].Run("ack", "127.0.0.1/tcp"); return code == 0 })
	for _, n := range s.Nodes {
		rig.Until(t, "a heartbeat after the acknowledgement", func() bool { return outside.from(n) > before[n] })
	}
	if out, _ := s.Nodes[0].Run("status"); strings.Contains(out, "UNHEARD") {
		t.Errorf("status after the acknowledgement:\n%s", out)
	}
}
