package arbiter

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/dmonitor/dmonitor/internal/rules/history/summary"
)

// valuesWait is how long a request for values waits for the goroutine that judges.
const valuesWait = 5 * time.Second

var valueMetric = prometheus.NewDesc(
	"dmonitor_check_value", "The latest number of a value of a check's performance data, from any node.", []string{"host", "test", "label", "unit"}, nil,
)

// Values returns the latest performance data of the checks that match any of the patterns: the values that the hourly statistics keep. An
// arbiter that stands by has none.
func (a *Arbiter) Values(ctx context.Context, patterns []string) (metrics []prometheus.Metric, err error) {
	ctx, stop := context.WithTimeout(ctx, valuesWait)
	defer stop()
	s := a.statistics
	var all []summary.Latest
	err = a.do(ctx, func() {
		all = slices.AppendSeq(all, s.book.Latest())
		if s.last != nil {
			all = slices.AppendSeq(all, s.last.Latest())
		}
	})
	if err != nil {
		return nil, errors.New("the arbiter is busy, or doesn't run yet")
	}
	checks, groups, seen := s.planned.checks.Load(), s.planned.groups.Load(), map[[4]string]bool{}
	if checks == nil {
		return nil, nil
	}
	for _, v := range all {
		d, configured := (*checks)[v.Check]
		labels := [4]string{v.Host, v.Test, v.Label, v.Unit}
		if configured && !seen[labels] && !d.Stale(s.now().Sub(v.Time)) && slices.ContainsFunc(patterns, func(p string) bool { return groups.Match(p, v.Check) }) {
			seen[labels] = true
			metrics = append(metrics, prometheus.MustNewConstMetric(valueMetric, prometheus.GaugeValue, v.Value, labels[:]...))
		}
	}
	return metrics, nil
}
