package mailer

import (
	"context"
	"math"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/proc"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// countEvery is how often the notices in the queue are counted.
const countEvery = 15 * time.Second

// metrics holds a mailer's metrics. pending is the same on all mailers; the rest is this one's.
type metrics struct {
	sent, failed, uncommitted prometheus.Counter
	calls, callsRefused       prometheus.Counter
	suppressed                *prometheus.CounterVec
	pending                   prometheus.Gauge
}

// newMetrics registers the metrics with r, or nowhere if r is nil.
func newMetrics(r prometheus.Registerer) metrics {
	m := makeMetrics(promauto.With(r))
	for _, c := range events.Causes { // Prometheus can compute a rate only after it has seen the zero.
		m.suppressed.WithLabelValues(string(c))
	}
	return m
}

func makeMetrics(auto promauto.Factory) metrics {
	count := func(name, help string) prometheus.Counter {
		return auto.NewCounter(prometheus.CounterOpts{Name: name, Help: help})
	}
	return metrics{
		sent:         count("dmonitor_notices_sent_total", "Notifications that this mailer's mail server has taken."),
		failed:       count("dmonitor_notices_failed_total", "Notifications that this mailer has given up: refused for good, or tried for a day."),
		uncommitted:  count("dmonitor_notices_uncommitted_total", "Notifications that this mailer has sent without a majority."),
		calls:        count("dmonitor_calls_total", "Phone calls that this mailer has placed."),
		callsRefused: count("dmonitor_calls_refused_total", "Phone calls that this mailer has not placed, because the limit for an hour was reached."),
		suppressed: auto.NewCounterVec(prometheus.CounterOpts{
			Name: "dmonitor_notices_suppressed_total", Help: "Notifications that this mailer has not queued, on purpose.",
		}, []string{"cause"}),
		pending: auto.NewGauge(prometheus.GaugeOpts{
			Name: "dmonitor_notices_pending", Help: "Notifications in the queue that are not sent yet, the same on all mailers; NaN while that can't be known.",
		}),
	}
}

// count adds what a note counts.
func (m metrics) count(n outbox.Note) {
	switch n.Counter {
	case outbox.CountSent:
		m.sent.Add(float64(n.Count))
	case outbox.CountFailed:
		m.failed.Add(float64(n.Count))
	case outbox.CountUncommitted:
		m.uncommitted.Add(float64(n.Count))
	case outbox.CountSuppressed:
		m.suppressed.WithLabelValues(string(n.Cause)).Add(float64(n.Count))
	}
}

// countPending counts the notices in the queue at intervals until ctx ends.
func (m *Mailer) countPending(ctx context.Context) error {
	tick := proc.NewTicker(countEvery)
	defer tick.Stop()
	for {
		n, err := m.bus.PendingNotices(ctx)
		if err != nil {
			m.metrics.pending.Set(math.NaN())
		} else {
			m.metrics.pending.Set(float64(n))
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}
