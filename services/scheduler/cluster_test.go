package scheduler

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/services/scheduler/plan"
)

// TestCluster runs several tests of three nodes on one real bus, because a bus takes seconds to form.
func TestCluster(t *testing.T) {
	r := newRig(t, 3)
	r.write(0, "hosts.d/web/ssh", "interval: 300ms\nagree: 1\n")
	t.Run("jobs", func(t *testing.T) { r.T = t; r.jobs() })
	t.Run("edit", func(t *testing.T) { r.T = t; r.edit() })
	t.Run("bad edit", func(t *testing.T) { r.T = t; r.badEdit() })
	t.Run("another node's check", func(t *testing.T) { r.T = t; r.another() })
	t.Run("another check of the host", func(t *testing.T) { r.T = t; r.siblings() })
	t.Run("the other hosts of a group", func(t *testing.T) { r.T = t; r.extent() })
	t.Run("a new check with a long interval", func(t *testing.T) { r.T = t; r.firstRun() })
	t.Run("conflict", func(t *testing.T) { r.T = t; r.conflict() })
	t.Run("removal", func(t *testing.T) { r.T = t; r.removal() })
	t.Run("who leads", func(t *testing.T) { r.T = t; r.whoLeads() })
}

// jobs: each node gets only its own jobs. Together that is three per interval, evenly spread.
func (r *rig) jobs() {
	r.until("jobs for every node", r.everyNode("web", 3))
	got := r.until("some rounds", r.everyNode("web", 20))
	const interval = 300 * time.Millisecond
	first, last := got[0].Due, got[0].Due
	ids := map[string]bool{}
	thirds := map[time.Duration]string{} // of the interval, and which node runs the check then
	for _, j := range got {
		third := j.Due.Sub(got[0].Due).Round(interval/3) % interval // not from first, which changes if jobs overtake each other
		if who, taken := thirds[(third+interval)%interval]; taken && who != j.node {
			r.Fatalf("%s and %s run the check at the same time", who, j.node)
		}
		thirds[(third+interval)%interval] = j.node
		if j.node != j.Node || j.Interval.Duration() != interval {
			r.Errorf("%s received %+v", j.node, j.Job)
		}
		if off := j.Due.Sub(first).Round(interval/3) - j.Due.Sub(first); off.Abs() > plan.Grid {
			r.Errorf("%s is %v off the thirds of the interval", j.ID, off)
		}
		ids[j.ID] = true
		first, last = moment.Earlier(first, j.Due), moment.Later(last, j.Due)
	}
	want := float64(last.Sub(first))/float64(interval)*3 + 1
	if ratio := float64(len(ids)) / want; ratio < 0.8 || ratio > 1.05 {
		r.Errorf("%d jobs in %v, want %.0f", len(ids), last.Sub(first), want)
	}
}

// edit: an edited file changes the jobs.
func (r *rig) edit() {
	r.write(0, "hosts.d/web/ssh", "interval: 200ms\nagree: 1\nargs: [-p, 2222, web]\n")
	r.until("edited jobs", func(got []received) bool {
		return len(got) > 0 && len(got[len(got)-1].Args) == 3 && got[len(got)-1].Interval.Duration() == 200*time.Millisecond
	})
}

// badEdit: if a file becomes invalid, its previous content stays in force. The log says once where the mistake is.
func (r *rig) badEdit() {
	r.write(0, "hosts.d/web/ssh", "interval: 200ms\nagree: many\n")
	line := `hosts.d/web/ssh:2: agree: \"many\" is not a number of sites; write 1 to 64`
	r.waitLog(0, line)
	r.write(0, "hosts.d/mail/ssh", "interval: 500ms\nagree: 1\n") // this valid change is applied meanwhile
	got := r.until("the other check", r.everyNode("mail", 3))
	for _, j := range got {
		if j.Host == "web" && len(j.Args) != 3 {
			r.Errorf("%s is another job than before the bad edit: %+v", j.ID, j.Job)
		}
	}
	if n := counts(got); n["web n0"] == 0 || n["web n2"] == 0 {
		r.Errorf("the check of the bad file is not made any more: %v", n)
	}
	if n := r.parts[0].log.Count(line); n != 1 {
		r.Errorf("logged %d times: %s", n, line)
	}
	r.write(0, "hosts.d/web/ssh", "interval: 200ms\nagree: 1\n")
	r.waitLog(0, "resolved: "+filepath.Join(r.parts[0].dir, line))
	r.until("the mended check", func(got []received) bool {
		return len(got) > 0 && got[len(got)-1].Host == "web" && len(got[len(got)-1].Args) == 0
	})
}

// another: a check that one node defines runs on all nodes, or on those that it names.
func (r *rig) another() {
	r.write(1, "hosts.d/lan/ssh", "interval: 200ms\nagree: 1\nnodes: n2\n") // first, so that jobs of db show that both are known
	r.write(1, "hosts.d/db/ssh", "interval: 200ms\nagree: 1\n")
	r.until("jobs for every node", r.everyNode("db", 3))
	got := r.until("some rounds", r.everyNode("db", 10))
	n := counts(got)
	if n["lan n2"] < 5 || n["lan n0"] > 0 || n["lan n1"] > 0 {
		r.Errorf("a check for n2 only: %v", n)
	}
}

// conflict: of two definitions the newer edit counts. Every node logs that once.
func (r *rig) conflict() {
	r.write(2, "hosts.d/db/ssh", "interval: 300ms\nagree: 1\n")
	r.until("the newer definition", func(got []received) bool {
		return len(got) > 0 && got[len(got)-1].Host == "db" && got[len(got)-1].Interval.Duration() == 300*time.Millisecond
	})
	r.waitLog(0, "db/ssh: two nodes define this check differently; the definition on n2 is used, the one on n1 is not")
	if err := os.RemoveAll(filepath.Join(r.parts[2].dir, "hosts.d")); err != nil {
		r.Fatal(err)
	}
	r.until("the older definition again", func(got []received) bool {
		return len(got) > 0 && got[len(got)-1].Host == "db" && got[len(got)-1].Interval.Duration() == 200*time.Millisecond
	})
}

// removal: when the file of a check is removed, that check stops. The others continue.
func (r *rig) removal() {
	if err := os.Remove(filepath.Join(r.parts[0].dir, "hosts.d/mail/ssh")); err != nil {
		r.Fatal(err)
	}
	r.until("twenty jobs in a row that are not the removed check's", func(got []received) bool {
		for _, j := range got[max(0, len(got)-20):] {
			if j.Host == "mail" {
				return false
			}
		}
		return len(got) >= 20
	})
}

// whoLeads: the metric is 1 on the node that holds the lease, even if another one held it before, and 0 on all others.
func (r *rig) whoLeads() {
	deadline := time.Now().Add(testrun.Patience())
	for {
		leader, right := r.leader(), 0
		for i, p := range r.parts {
			families, err := p.metrics.Gather()
			if err != nil || len(families) != 1 {
				r.Fatalf("%d metrics: %v", len(families), err)
			}
			if says := families[0].GetMetric()[0].GetGauge().GetValue(); (says == 1) == (i == leader) {
				right++
			}
		}
		if right == len(r.parts) {
			return
		}
		if time.Now().After(deadline) {
			r.Fatalf("%d of %d nodes know that %s leads", right, len(r.parts), r.parts[leader].name)
		}
		<-time.After(10 * time.Millisecond)
	}
}
