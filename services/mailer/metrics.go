package mailer

import (
	"context"
	"math"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"golang.org/x/sync/singleflight"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// countWait is how long counting the notices may delay the other metrics.
const countWait = 2 * time.Second

// metrics holds a mailer's metrics.
type metrics struct {
	sent, failed, uncommitted prometheus.Counter
	calls, callsRefused       prometheus.Counter
	suppressed                *prometheus.CounterVec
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
		failed:       count("dmonitor_notices_failed_total", "Notifications that this mailer has given up: refused for good, or tried for a day or more."),
		uncommitted:  count("dmonitor_notices_uncommitted_total", "Notifications that this mailer has sent without a majority."),
		calls:        count("dmonitor_calls_total", "Phone calls that this mailer has placed."),
		callsRefused: count("dmonitor_calls_refused_total", "Phone calls that this mailer has not placed, because the limit for an hour was reached."),
		suppressed: auto.NewCounterVec(prometheus.CounterOpts{
			Name: "dmonitor_notices_suppressed_total", Help: "Notifications that this mailer has not queued, on purpose.",
		}, []string{"cause"}),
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

// countPending registers the number of notices in the queue as a metric. They are counted when it is read, so it costs nothing if nobody does.
func countPending(r prometheus.Registerer, b *bus.Bus) {
	promauto.With(r).NewGaugeFunc(prometheus.GaugeOpts{
		Name: "dmonitor_notices_pending", Help: "Notifications in the queue that are not sent yet, the same on all mailers; NaN while that can't be known.",
	}, bounded(countWait, func() float64 {
		n, err := b.PendingNotices(context.Background())
		if err != nil {
			return math.NaN()
		}
		return float64(n)
	}))
}

// bounded returns a function that waits for count only so long, and then returns NaN. While a disk hangs, the bus may not keep a deadline.
func bounded(wait time.Duration, count func() float64) func() float64 {
	var calls singleflight.Group
	return func() float64 {
		select {
		case r := <-calls.DoChan("", func() (any, error) { return count(), nil }):
			n, _ := r.Val.(float64)
			return n
		case <-time.After(wait):
			return math.NaN()
		}
	}
}
