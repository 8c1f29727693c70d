//go:build storm

package storm

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// recorder keeps the outages, and the results of the healthy checks.
type recorder struct {
	mu      sync.Mutex
	opened  map[events.Check]time.Time // when a check's first outage was committed
	results map[string][]events.Result // by subject, which has the node and the check
}

func record(t *testing.T, nodes []*rig.Node, healthy []events.Check) *recorder {
	r := &recorder{opened: map[events.Check]time.Time{}, results: map[string][]events.Result{}}
	r.mu.Lock()
	defer r.mu.Unlock()
	nc := nodes[0].Connect()
	t.Cleanup(func() {
		if nc.Stats().Reconnects > 0 {
			t.Log("the test has lost its connection to the bus, so it may have missed outages and runs")
		}
	})
	rig.Hear(t, nc, events.SubjectOutages+string(events.Opened)+".>", r.addOutage)
	for _, n := range nodes {
		for _, check := range healthy {
			subject := (&events.Result{Node: n.Name, Check: check}).Subject()
			r.results[subject] = nil // Without any result, all its runs count as lost.
			rig.Hear(t, nc, subject, r.addResult)
		}
	}
	return r
}

func (r *recorder) addOutage(o events.Outage) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.opened[o.Check].IsZero() {
		r.opened[o.Check] = time.Now()
	}
}

func (r *recorder) addResult(result events.Result) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.results[result.Subject()] = append(r.results[result.Subject()], result)
}

// outagesBy returns when each check got its outage, if that was before a deadline.
func (r *recorder) outagesBy(deadline time.Time) (times []time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, at := range r.opened {
		if at.Before(deadline) {
			times = append(times, at)
		}
	}
	return times
}

// runCounts says what has become of the runs of the healthy checks.
type runCounts struct {
	good, lost int
	failures   []string
	delay      time.Duration // the longest from being due to the start
}

// healthyRuns counts the runs that were due between two moments.
func (r *recorder) healthyRuns(from, to time.Time) (runs runCounts) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, results := range r.results {
		moments := []time.Time{from, to}
		for _, result := range results {
			if result.Due.Before(from) || result.Due.After(to) {
				continue
			}
			moments = append(moments, result.Due)
			runs.delay = max(runs.delay, result.Started.Sub(result.Due))
			if result.Status.Vote() == events.Up {
				runs.good++
			} else {
				runs.failures = append(runs.failures, fmt.Sprintf("%v on %s: %s", result.Check, result.Node, result.Output))
			}
		}
		slices.SortFunc(moments, time.Time.Compare)
		for i, next := range moments[1:] {
			runs.lost += int((next.Sub(moments[i]) - 1) / interval) // A gap of exactly one interval lacks no run.
		}
	}
	return runs
}
