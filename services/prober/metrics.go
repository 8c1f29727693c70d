package prober

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/admit"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
)

// metrics has the metrics that are updated when something happens. Those that the queue counts anyway are read on request.
type metrics struct {
	results *prometheus.CounterVec   // by status
	runs    *prometheus.HistogramVec // by plugin
	cpu     *prometheus.CounterVec   // by plugin
}

// observe counts a run of a plugin.
func (m *metrics) observe(name string, a *plugin.Answer) {
	m.runs.WithLabelValues(name).Observe(a.Elapsed.Seconds())
	if a.Usage.CPU > 0 {
		m.cpu.WithLabelValues(name).Add(a.Usage.CPU.Seconds())
	}
}

// runBuckets are seconds: quick answers, slow ones, and those that reach the default timeout, which is 10 s.
var runBuckets = []float64{0.01, 0.05, 0.25, 1, 5, 10, 30}

// newMetrics registers the prober's metrics with r; nil registers them nowhere.
func (p *Prober) newMetrics(r prometheus.Registerer) metrics {
	auto := promauto.With(r)
	read := func(value func(*admit.Queue) float64) func() float64 {
		return func() float64 {
			p.mu.Lock()
			defer p.mu.Unlock()
			return value(p.queue)
		}
	}
	auto.NewCounterFunc(prometheus.CounterOpts{
		Name: "dmonitor_jobs_late_total",
		Help: "Jobs and confirmations that were not run, because they waited too long or found no room to wait.",
	}, read(func(q *admit.Queue) float64 { return float64(q.Late()) }))
	auto.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "dmonitor_jobs_waiting", Help: "Jobs and confirmations that wait for a slot, CPU or memory.",
	}, read(func(q *admit.Queue) float64 { return float64(q.Waiting()) }))
	auto.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "dmonitor_plugins_running", Help: "Plugins that run now.",
	}, read(func(q *admit.Queue) float64 { return float64(q.Running()) }))
	auto.NewCounterFunc(prometheus.CounterOpts{
		Name: "dmonitor_plugin_worker_faults_total",
		Help: "Faults of the process that runs the included plugins. No check is down because of them.",
	}, func() float64 { return float64(p.workerFaults.Load()) })
	m := metrics{results: auto.NewCounterVec(prometheus.CounterOpts{
		Name: "dmonitor_results_total", Help: "Results that were published, by status.",
	}, []string{"status"}), runs: auto.NewHistogramVec(prometheus.HistogramOpts{
		Name: "dmonitor_plugin_duration_seconds", Buckets: runBuckets, Help: "How long plugins ran, by plugin.",
	}, []string{"plugin"}), cpu: auto.NewCounterVec(prometheus.CounterOpts{
		Name: "dmonitor_plugin_cpu_seconds_total", Help: "CPU time of plugins that run as programs, by plugin.",
	}, []string{"plugin"})}
	if r != nil {
		r.MustRegister(&p.last, overloadCollector{p})
	}
	for _, s := range events.Statuses {
		m.results.WithLabelValues(string(s)) // so that each exists, at 0
	}
	return m
}

var overloadRatio = prometheus.NewDesc("dmonitor_overload_ratio",
	"What the checks that overload this node would need, as a multiple of what the node has. Without an overload it is 0, and its labels are empty.",
	[]string{"short", "owner", "plugin"}, nil)

// overloadCollector has one series, whose labels name the cause of an overload.
type overloadCollector struct{ prober *Prober }

// Describe implements prometheus.Collector.
func (overloadCollector) Describe(ch chan<- *prometheus.Desc) { ch <- overloadRatio }

// Collect implements prometheus.Collector.
func (c overloadCollector) Collect(ch chan<- prometheus.Metric) {
	ratio, labels := 0.0, []string{"", "", ""}
	if o, ok := c.prober.overload(); ok {
		ratio, labels = o.Need/o.Has, []string{o.Short.Label(), o.Anonymous().Owner, o.Plugin}
	}
	ch <- prometheus.MustNewConstMetric(overloadRatio, prometheus.GaugeValue, ratio, labels...)
}
