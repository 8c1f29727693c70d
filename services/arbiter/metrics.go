package arbiter

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/findings"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

// confirmBuckets are seconds. Two nodes that are refused a connection agree within hundredths; a host that doesn't answer
// takes the plugins' timeout, which is 10 s by default.
var confirmBuckets = []float64{0.1, 0.5, 1, 2.5, 5, 10, 20, 60}

// metrics are an arbiter's gauges, updated every second, and its counters.
type metrics struct {
	checks, open, blind, uncommitted, nodes, majority, mayFail prometheus.Gauge

	troubles *prometheus.GaugeVec // by kind
	warnings *prometheus.GaugeVec // likewise
	started  prometheus.Counter
	ended    *prometheus.CounterVec // by outcome
	confirm  prometheus.Histogram
	counted  round.Rounds // so far
	unkept   prometheus.Counter
}

// newMetrics registers the arbiter's metrics with r; nil registers them nowhere.
func newMetrics(r prometheus.Registerer) metrics {
	auto := promauto.With(r)
	gauge := func(name, help string) prometheus.Gauge {
		return auto.NewGauge(prometheus.GaugeOpts{Name: name, Help: help})
	}
	m := metrics{
		checks:      gauge("dmonitor_checks", "Checks that are configured, as this arbiter knows."),
		open:        gauge("dmonitor_outages_open", "Checks that are down, as this arbiter reads the history."),
		blind:       gauge("dmonitor_checks_blind", "Checks that too few sites are able to judge, as this arbiter sees it."),
		uncommitted: gauge("dmonitor_decisions_uncommitted", "Decisions that wait to be committed."),
		nodes:       gauge("dmonitor_nodes_present", "Nodes that are up, as this arbiter sees them."),
		majority:    gauge("dmonitor_majority", "1 if a decision could be committed, 0 if too many nodes are away for it."),
		mayFail:     gauge("dmonitor_nodes_may_fail", "Nodes that may fail while the others can still store everything, by the replicas that exist."),
		troubles: auto.NewGaugeVec(prometheus.GaugeOpts{
			Name: "dmonitor_troubles_open", Help: "What is wrong with dmonitor itself, as this arbiter reads the history, by kind: " +
				"checks are blind, a node is away, there is no majority.",
		}, []string{"kind"}),
		warnings: auto.NewGaugeVec(prometheus.GaugeOpts{
			Name: "dmonitor_warnings_open", Help: "Checks with a warning, or down for one node only, as this arbiter knows, by kind.",
		}, []string{"kind"}),
		started: auto.NewCounter(prometheus.CounterOpts{
			Name: "dmonitor_rounds_started_total", Help: "Rounds that this arbiter has started. Every arbiter holds all of them.",
		}),
		ended: auto.NewCounterVec(prometheus.CounterOpts{
			Name: "dmonitor_rounds_ended_total", Help: "Rounds that have ended, by outcome: agreed that the check is down (opened) or up again " +
				"(closed), without agreement (dismissed), or another arbiter was first (overtaken).",
		}, []string{"outcome"}),
		confirm: auto.NewHistogram(prometheus.HistogramOpts{
			Name: "dmonitor_outage_confirm_seconds", Buckets: confirmBuckets,
			Help: "From the first down vote until the outage was committed, of those that this arbiter was first to declare.",
		}),
	}
	m.unkept = auto.NewCounter(prometheus.CounterOpts{
		Name: "dmonitor_rounds_unkept_total", Help: "Rounds of which it could not be stored how they ended, so that nobody can ask later.",
	})
	m.findings(findings.New(""))
	m.show(round.Counts{}, round.Rounds{}, nil, 0) // so that each kind and outcome exists from the start, at 0
	return m
}

// show sets the gauges that follow from the state.
func (m *metrics) show(c round.Counts, r round.Rounds, troubles []events.Trouble, nodes int) {
	m.checks.Set(float64(c.Configured))
	m.open.Set(float64(c.Open))
	m.blind.Set(float64(c.Blind))
	m.uncommitted.Set(float64(c.Pending))
	m.nodes.Set(float64(nodes))
	open := map[events.TroubleKind]int{}
	for _, t := range troubles {
		open[t.Kind]++
	}
	for _, kind := range events.TroubleKinds {
		m.troubles.WithLabelValues(string(kind)).Set(float64(open[kind]))
	}
	m.started.Add(float64(r.Started - m.counted.Started))
	for outcome, n := range map[string]uint64{
		"opened": r.Opened - m.counted.Opened, "closed": r.Closed - m.counted.Closed,
		"dismissed": r.Dismissed - m.counted.Dismissed, "overtaken": r.Overtaken - m.counted.Overtaken,
	} {
		m.ended.WithLabelValues(outcome).Add(float64(n))
	}
	m.counted = r
}

// findings sets the gauges for warnings and partial outages.
func (m *metrics) findings(b *findings.Book) {
	m.warnings.WithLabelValues(string(events.FindingWarning)).Set(float64(b.Count(events.FindingWarning) + b.Count(events.FindingFlaky)))
	m.warnings.WithLabelValues(string(events.FindingPartial)).Set(float64(b.Count(events.FindingPartial)))
}

// committed records an event that this arbiter has just written. It may be called from any goroutine.
func (m *metrics) committed(o *events.Outage) {
	if o.Event != events.Opened {
		return
	}
	first := o.Time
	for _, v := range o.Votes {
		if v.Vote == events.Down && v.Time.Before(first) {
			first = v.Time
		}
	}
	m.confirm.Observe(max(0, time.Since(first).Seconds()))
}

// reached records whether there is a majority. It may be called from any goroutine.
func (m *metrics) reached(majority bool) {
	m.majority.Set(0)
	if majority {
		m.majority.Set(1)
	}
}

// count updates the metrics, every second. Only if checks is true it counts the checks anew.
func (a *Arbiter) count(checks bool) {
	if checks {
		a.counts = round.Count(a.state)
	}
	a.metrics.show(a.counts, round.Tally(a.state), trouble.Open(a.troubles), len(a.there.nodes))
}
