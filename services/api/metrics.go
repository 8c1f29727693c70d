package api

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

type metrics struct {
	requests  *prometheus.CounterVec
	listening prometheus.Gauge
}

func newMetrics(r prometheus.Registerer) metrics {
	m := metrics{
		requests: promauto.With(r).NewCounterVec(prometheus.CounterOpts{
			Name: "dmonitor_beats_requests_total", Help: "Requests to the addresses of heartbeat checks, by the status code of the reply.",
		}, []string{"code"}),
		listening: promauto.With(r).NewGauge(prometheus.GaugeOpts{
			Name: "dmonitor_beats_listening", Help: "1 while this node can receive and store beats.",
		}),
	}
	for _, code := range []string{"200", "404", "429", "503"} { // so that the first one counts as an increase
		m.requests.WithLabelValues(code)
	}
	return m
}

func (m metrics) listens(yes bool) {
	if yes {
		m.listening.Set(1)
	} else {
		m.listening.Set(0)
	}
}
