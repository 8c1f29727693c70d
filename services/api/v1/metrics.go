package v1

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

type metrics struct {
	requests *prometheus.CounterVec
}

func newMetrics(r prometheus.Registerer) metrics {
	m := metrics{requests: promauto.With(r).NewCounterVec(prometheus.CounterOpts{
		Name: "dmonitor_api_requests_total", Help: "Requests to /api/v1, by the status code of the reply.",
	}, []string{"code"})}
	for _, code := range []string{"200", "401", "403", "429", "503"} { // so that the first one counts as an increase
		m.requests.WithLabelValues(code)
	}
	return m
}
