//go:build far

package far

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// A gauge is something that must not grow. It may reach factor times its first value, plus spare: the steady node comes to lead all
// logs, and copying the results takes up to 8 MiB.
type gauge struct {
	name          string
	factor, spare float64
}

var (
	memory     = gauge{"MB of own memory", 1.2, 16} // with the plugins, and without the program's file
	heap       = gauge{"MB of heap", 1.2, 8}
	goroutines = gauge{"goroutines", 1, 30}
	openFiles  = gauge{"open files", 1, 20} // Idle connections come and go.
	traffic    = gauge{"kB/s between the nodes", 1.5, 0}

	gauges = []gauge{memory, heap, goroutines, openFiles, traffic}
)

// usage has the values of those gauges that could be read.
type usage map[gauge]float64

func (u usage) String() string {
	var parts []string
	for _, g := range gauges {
		if value, known := u[g]; known {
			parts = append(parts, fmt.Sprintf("%.0f %s", value, g.name))
		}
	}
	return strings.Join(parts, ", ")
}

// sample returns what the steady node uses now.
func (s *soak) sample() usage {
	metrics, err := s.request(http.MethodGet, address(s.steady())+"/metrics", "")
	if err != nil {
		s.find(unwell, "%v", err)
		return usage{}
	}
	used := rig.Used(s.t, s.steady().PID())
	u := usage{
		memory:     float64(used.Own) / 1e6,
		heap:       s.metric(metrics, "go_memstats_heap_alloc_bytes") / 1e6,
		goroutines: s.metric(metrics, "go_goroutines"),
	}
	for _, pid := range used.PIDs {
		files, _ := os.ReadDir(fmt.Sprintf("/proc/%d/fd", pid)) // What has just ended has none.
		u[openFiles] += float64(len(files))
	}
	return u
}

func (s *soak) metric(metrics, name string) (value float64) {
	_, rest, _ := strings.Cut(metrics, "\n"+name+" ")
	if _, err := fmt.Sscan(rest, &value); err != nil {
		s.find(unwell, "read the metric %s: %v", name, err)
	}
	return value
}

// measure returns the traffic and the other gauges' medians in a quiet minute, in which each check runs.
func (s *soak) measure() usage {
	s.say("measuring")
	// A restart drops older results, and their return would look like a leak.
	s.lines.Near()
	if !s.t.Run("results", func(t *testing.T) { rig.FillResults(t, s.steady()) }) {
		s.find(unwell, "the stream of results can't be filled")
	}
	for _, n := range s.nodes {
		s.await(func() error { return well(n) })
	}
	s.lines.Apart(rig.FarLoss)
	samples := map[gauge][]float64{}
	const every = 3 * time.Second // The heap swings by a third between two collections.
	time.Sleep(window)
	sent := s.lines.Sent()
	began := time.Now()
	for range time.Minute / every {
		time.Sleep(every)
		for g, value := range s.sample() {
			samples[g] = append(samples[g], value)
		}
	}
	u := usage{traffic: float64(s.lines.Sent()-sent) / 1000 / time.Since(began).Seconds()}
	for g, values := range samples {
		slices.Sort(values)
		u[g] = values[len(values)/2]
	}
	s.say("at rest: %v", u)
	return u
}

// compare prints the table for the manual, and finds what has grown.
func (s *soak) compare(first, last usage) {
	table := "| the node that was never restarted | after the warm-up | at the end |\n|---|---|---|\n"
	for _, g := range gauges {
		table += fmt.Sprintf("| %s | %.0f | %.0f |\n", g.name, first[g], last[g])
		if limit := first[g]*g.factor + g.spare; last[g] > limit {
			s.find(growth, "from %.0f to %.0f %s; the limit is %.0f", first[g], last[g], g.name, limit)
		}
	}
	fmt.Fprintf(s.out, "\n%s\n", table)
}

// watchMachine says when this process had to wait for the machine. It carries the nodes' packets, so a finding at such a moment may not
// be dmonitor's fault.
func (s *soak) watchMachine(ctx context.Context) error {
	const nap = 100 * time.Millisecond
	for ctx.Err() == nil {
		began := time.Now()
		time.Sleep(nap)
		if late := time.Since(began) - nap; late > rig.LongestRoundTrip {
			s.stalls.Add(1)
			s.say("this machine has stalled for %.1f s", late.Seconds())
		}
	}
	return nil
}
