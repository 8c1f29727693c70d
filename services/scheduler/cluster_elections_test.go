//go:build elections

package scheduler

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
)

// TestLeaderIsAway: the nodes get their jobs without the node that leads.
func TestLeaderIsAway(t *testing.T) {
	r := newRig(t, 3)
	r.write(0, "hosts.d/web/ssh", "interval: 300ms\nagree: 1\n")
	r.until("jobs for every node", r.everyNode("web", 3))
	r.settle()
	t.Run("cut off", func(t *testing.T) { r.T = t; r.leaderCut() })
	t.Run("who leads now", func(t *testing.T) { r.T = t; r.whoLeads() })
	t.Run("stops", func(t *testing.T) { r.T = t; r.leaderStops() })
}

// leaderCut: when the node that publishes is cut off, another one takes over, and the one that is cut off continues by itself.
func (r *rig) leaderCut() {
	old := r.leader()
	r.cluster.Cut(old)
	r.until("jobs for everybody", r.everyNode("web", 3))
	r.moves(old)
	r.until("jobs for everybody", r.everyNode("web", 20))
	r.cluster.Heal(old)
	r.until("jobs for everybody again", r.everyNode("web", 3))
	r.settle()
}

// leaderStops: when the node that publishes stops politely, the others get their jobs without a pause.
func (r *rig) leaderStops() {
	old := r.leader()
	r.parts[old].leave()
	r.mu.Lock()
	from := len(r.got)
	r.mu.Unlock()
	stopped := time.Now()
	r.parts[old].stop()
	r.cluster.Stop(old)
	r.until("jobs for those who are left", r.everyNode("web", 5, old))
	r.mu.Lock()
	got := r.got[from:len(r.got):len(r.got)]
	r.mu.Unlock()
	last, gap := stopped, time.Duration(0)
	for _, j := range got {
		if d := j.Due.Sub(last); d > gap {
			gap = d
		}
		last = moment.Later(last, j.Due)
	}
	r.Logf("longest time without a job: %v", gap)
	if limit := 10 * time.Second; gap > limit {
		r.Errorf("%v without a job, want at most %v", gap, limit)
	}
}
