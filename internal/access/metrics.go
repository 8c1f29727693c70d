package access

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// method is how somebody tries to get in.
type method string

const (
	byToken    method = "token"
	byBearer   method = "bearer"
	byLink     method = "link"
	byProvider method = "sso"
)

type metrics struct {
	failed   *prometheus.CounterVec
	provider prometheus.Counter
}

func newMetrics(r prometheus.Registerer) metrics {
	m := metrics{
		failed: promauto.With(r).NewCounterVec(prometheus.CounterOpts{
			Name: "dmonitor_login_failures_total", Help: "Logins and tokens that this node refused.",
		}, []string{"method"}),
		provider: promauto.With(r).NewCounter(prometheus.CounterOpts{
			Name: "dmonitor_login_provider_failures_total", Help: "Logins that failed because the identity provider didn't answer as it should.",
		}),
	}
	for _, way := range []method{byToken, byBearer, byLink, byProvider} {
		m.failed.WithLabelValues(string(way))
	}
	return m
}
