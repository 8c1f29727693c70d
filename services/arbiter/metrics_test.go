package arbiter

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// count reads a metric; of a histogram, the number of observations. The value of its label selects one of several.
func count(t *testing.T, r *prometheus.Registry, name, label string) float64 {
	t.Helper()
	families, err := r.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		for _, m := range f.GetMetric() {
			if f.GetName() == name && (label == "" || m.GetLabel()[0].GetValue() == label) {
				return m.GetCounter().GetValue() + m.GetGauge().GetValue() + float64(m.GetHistogram().GetSampleCount())
			}
		}
	}
	t.Fatalf("no metric %s %s", name, label)
	return 0
}

// TestRoundsAreCounted: one round is dismissed, one opens an outage and one closes it. The time until an outage is declared is
// counted once per outage, however many arbiters there are.
func TestRoundsAreCounted(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		l := newLab(t, faketime.Member(t), 2)
		b := l.cluster.Bus(0)
		check := l.configure("www.example.com", 2)
		var registries []*prometheus.Registry
		for _, node := range []string{"n0", "n1"} {
			r := prometheus.NewRegistry()
			registries = append(registries, r)
			startWith(t, Options{Bus: b, Node: node, Metrics: r})
		}
		both := func(name, label string) (n float64) {
			for _, r := range registries {
				n += count(t, r, name, label)
			}
			return n
		}
		testkit.Eventually(t, "the nodes are there", func() bool { return both("dmonitor_nodes_present", "") == 4 })
		testkit.Eventually(t, "the majority is there", func() bool { return both("dmonitor_majority", "") == 2 })
		if n := both("dmonitor_troubles_open", "node"); n != 0 {
			t.Errorf("%g nodes are missed", n)
		}
		l.probers[0].see(check, events.Fail)
		testkit.Eventually(t, "dismissed by both", func() bool { return both("dmonitor_rounds_ended_total", "dismissed") >= 2 })
		l.all(check, events.Fail)
		testkit.Eventually(t, "opened", lastIs(b, check, events.Opened))
		l.all(check, events.OK)
		testkit.Eventually(t, "closed", lastIs(b, check, events.Closed))
		testkit.Eventually(t, "both are counted", func() bool {
			return both("dmonitor_rounds_ended_total", "opened") > 0 && both("dmonitor_rounds_ended_total", "closed") > 0
		})
		if n := both("dmonitor_outage_confirm_seconds", ""); n != 1 {
			t.Errorf("the time to declare it was taken %g times, want 1", n)
		}
		if n := both("dmonitor_rounds_started_total", ""); n < 4 {
			t.Errorf("%g rounds were started", n)
		}
	})
}

// TestConfirmTime: the time starts with the first node that reported DOWN. Recoveries aren't counted.
func TestConfirmTime(t *testing.T) {
	r := prometheus.NewRegistry()
	m := newMetrics(r)
	now := time.Now()
	o := events.Outage{Event: events.Opened, Time: now, Votes: []events.NodeVote{
		{Vote: events.Up, Time: now.Add(-time.Hour)}, {Vote: events.None}, {Vote: events.Down, Time: now}, {Vote: events.Down, Time: now.Add(-3 * time.Second)},
	}}
	m.committed(&o)
	o.Event = events.Closed
	m.committed(&o)
	families, err := r.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		if f.GetName() != "dmonitor_outage_confirm_seconds" {
			continue
		}
		h := f.GetMetric()[0].GetHistogram()
		if sum := h.GetSampleSum(); h.GetSampleCount() != 1 || sum < 3 || sum > 60 {
			t.Errorf("%d outages took %g s, want one that took 3 s", h.GetSampleCount(), sum)
		}
	}
}

// With thousands of checks that stay up, these are counted once a minute. The nodes are counted every second all the same.
func TestNodesAreCountedEverySecond(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		metrics := prometheus.NewRegistry()
		a := startWith(t, Options{Bus: faketime.Member(t).Bus(0), Node: "n0", Metrics: metrics})
		testkit.Eventually(t, "the arbiter has read everything", func() (ready bool) {
			return a.do(t.Context(), func() { ready = a.known && a.logRead && a.informed }) == nil && ready
		})
		_, catalog := surveyed(checksPerSecond/5, time.Now())
		if err := a.do(t.Context(), func() {
			a.apply(t.Context(), round.CatalogChanged{Checks: catalog.Definitions()}, time.Now())
			a.everySecond(t.Context())
			a.there.record(&events.Presence{Node: "fra", Site: "fra"}, time.Now())
			a.everySecond(t.Context())
		}); err != nil {
			t.Fatal(err)
		}
		if n := count(t, metrics, "dmonitor_nodes_present", ""); n != 1 {
			t.Errorf("%g nodes, want 1", n)
		}
	})
}
