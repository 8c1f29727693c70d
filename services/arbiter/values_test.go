package arbiter

import (
	"slices"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A request gets the latest numbers of the checks that it names, and none that results have lacked for a while.
func TestValues(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		l := newLab(t, faketime.Member(t), 1)
		b, check := l.cluster.Bus(0), l.configure("www.example.com", 1)
		clock := clockAt(time.Now().Truncate(time.Hour))
		a := startWith(t, Options{Bus: b, Node: "n0"}, clock.by)
		values := func(pattern string) (all []float64) {
			metrics, _ := a.Values(t.Context(), []string{pattern})
			for _, m := range metrics {
				r := prometheus.NewRegistry()
				r.MustRegister(prometheus.CollectorFunc(func(to chan<- prometheus.Metric) { to <- m }))
				families, err := r.Gather()
				if err != nil {
					t.Fatal(err)
				}
				all = append(all, families[0].GetMetric()[0].GetGauge().GetValue())
			}
			return all
		}
		for _, n := range []float64{7, 3} {
			testkit.Eventually(t, "the latest number is offered", func() bool {
				at := time.Now()
				err := b.Publish(&events.Result{
					ID: events.JobID(check, "p0", at), Node: "p0", Site: "p0", Check: check, Status: events.OK, Started: at, Perf: []events.Perf{{Label: "queue", Value: n}},
				})
				return err == nil && slices.Equal(values("www.*"), []float64{n})
			})
		}
		if got := values("db*"); len(got) > 0 {
			t.Errorf("another pattern gets %v", got)
		}
		clock.set(clock.now().Add(10 * time.Minute))
		testkit.Eventually(t, "an old number isn't offered", func() bool { return len(values("*")) == 0 })
	})
}
