package proc

import (
	"context"
	"net/http"
	"net/url"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Values returns the performance data of the checks that match any of some patterns, as metrics.
type Values func(ctx context.Context, patterns []string) ([]prometheus.Metric, error)

// OfferValues adds the performance data to /metrics for requests that ask for it: /metrics?values=PATTERN. It can be much more than the
// process's own metrics, so nobody gets it unasked.
func (p *Process) OfferValues(v Values) {
	page, _ := p.HTTP.Handler(&http.Request{Method: http.MethodGet, URL: &url.URL{Path: "/metrics"}})
	if s, ok := page.(*scraper); ok {
		s.values.Store(&v)
	}
}

// scraper is the handler of /metrics.
type scraper struct {
	own     prometheus.Gatherer
	plain   http.Handler           // serves own
	values  atomic.Pointer[Values] // nil: the process has no arbiter
	running chan struct{}          // the requests for values
}

func newScraper(own prometheus.Gatherer, plain http.Handler) *scraper {
	return &scraper{own: own, plain: plain, running: make(chan struct{}, maxScrapes)}
}

func (s *scraper) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	patterns, values := r.URL.Query()["values"], s.values.Load()
	if len(patterns) == 0 || values == nil {
		s.plain.ServeHTTP(w, r)
		return
	}
	for _, pattern := range patterns {
		if err := events.ValidatePattern(pattern); err != nil {
			http.Error(w, "values: "+err.Error()+"; write * for all checks", http.StatusBadRequest)
			return
		}
	}
	select {
	case s.running <- struct{}{}:
		defer func() { <-s.running }()
	default:
		http.Error(w, "too many requests for values at once", http.StatusServiceUnavailable)
		return
	}
	metrics, err := (*values)(r.Context(), patterns)
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	asked := prometheus.NewRegistry()
	asked.MustRegister(collected(metrics))
	promhttp.HandlerFor(prometheus.Gatherers{s.own, asked}, promhttp.HandlerOpts{}).ServeHTTP(w, r)
}

// collected is a collector of metrics that exist already.
type collected []prometheus.Metric

func (collected) Describe(chan<- *prometheus.Desc) {}

func (c collected) Collect(to chan<- prometheus.Metric) {
	for _, m := range c {
		to <- m
	}
}
