package alerts

import (
	"strconv"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

type metrics struct{ requests, reports *prometheus.CounterVec }

func newMetrics(r prometheus.Registerer) metrics {
	m := metrics{
		requests: promauto.With(r).NewCounterVec(prometheus.CounterOpts{
			Name: "dmonitor_inbound_requests_total", Help: "Requests to the addresses for alerts, by the file in inbound.d and the status code of the reply.",
		}, []string{"sender", "code"}),
		reports: promauto.With(r).NewCounterVec(prometheus.CounterOpts{
			Name: "dmonitor_inbound_alerts_total", Help: "Alerts in the accepted requests, with repetitions and ends, by the file in inbound.d.",
		}, []string{"sender"}),
	}
	m.add("")
	return m
}

// add creates the series of a sender, so that its first request counts as an increase. Without a name they are for unknown keys.
func (m metrics) add(sender string) {
	m.reports.WithLabelValues(sender)
	for _, code := range []int{400, 503} {
		m.requests.WithLabelValues(sender, strconv.Itoa(code))
	}
}
