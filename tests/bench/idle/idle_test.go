// Package idle measures what a node costs while nothing happens: the bytes that it sends to the other nodes and writes to its disk,
// its processor time and its memory. Bare NATS servers are the floor.
//
// The figures come from the kernel's counters, which are read before and after the window. Nothing connects to the nodes meanwhile.
// The split by subject and by file needs an observer, so it comes from clusters of their own.
package idle

import (
	"flag"
	"io"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

var (
	window = flag.Duration("window", 2*time.Minute, "how long to measure; whole minutes count each check equally often")
	settle = flag.Duration("settle", 270*time.Second, "how long to wait before that; NATS writes its first snapshots after two minutes")
	days   = flag.Int("days", 365, "of how many days the setup year has the data")
	given  = flag.String("program", "", "path of the dmonitor to measure; default: it is built")
	other  = flag.String("other", "", "path of another dmonitor, to measure beside this one")
	only   = flag.String("only", "^(one|hundred|features|empty|year|split|nats|nats-streams|alone)$", "which setups to measure: a regular expression; . is all")
	apart  = flag.Bool("apart", false, "measure one setup after the other: slower, but they don't share the processors")
)

func TestMain(m *testing.M) { rig.Main(m) }

// A running setup has its processes, one for each node.
type running struct {
	name  string
	pids  []int
	ready func() // waits until it does its work
	stop  func()
	split *split // nil: nobody observes it

	diskless bool // its data folders are in memory, so nothing counts as written
}

// BenchmarkIdle measures the setups. With -short it only shows that this works.
func BenchmarkIdle(b *testing.B) {
	if testing.Short() {
		*window, *settle, *days, *only = 5*time.Second, 0, 3, "^(split-features|empty|year|nats-streams|alone)$"
	}
	chosen, err := regexp.Compile(*only)
	if err != nil {
		b.Fatal(err)
	}
	all := slices.DeleteFunc(setups(), func(s setup) bool { return !chosen.MatchString(s.name) })
	together := max(len(all), 1)
	if *apart {
		together = 1
	}
	for b.Loop() {
		var results []result
		for some := range slices.Chunk(all, together) {
			var started []running
			for _, s := range some {
				started = append(started, s.start(b)...)
			}
			results = append(results, measure(b, started)...)
		}
		report(results)
	}
}

// result is what the nodes of a setup have used in the window.
type result struct {
	running
	took          time.Duration
	before, after []sample
}

// sample has the counters of one node.
type sample struct {
	rig.Usage
	sent traffic
}

// measure waits until the setups are calm, measures them, and stops them.
func measure(b *testing.B, all []running) []result {
	b.Helper()
	for _, r := range all {
		r.ready()
	}
	time.Sleep(*settle)
	results := make([]result, len(all))
	began := make([]time.Time, len(all))
	for i, r := range all {
		r.split.begin()
		results[i], began[i] = result{running: r, before: samples(b, r.pids)}, time.Now()
	}
	for i, r := range all {
		time.Sleep(*window - time.Since(began[i]))
		r.split.end()
		results[i].after, results[i].took = samples(b, r.pids), time.Since(began[i])
	}
	for _, r := range all {
		r.split.nameGroups(b)
		r.stop()
	}
	return results
}

func samples(b *testing.B, pids []int) (all []sample) {
	b.Helper()
	sent := sentByProcess(b)
	for _, pid := range pids {
		s := sample{Usage: rig.Used(b, pid)}
		for _, each := range s.PIDs {
			s.sent = s.sent.plus(sent[each])
		}
		all = append(all, s)
	}
	return all
}

// startTarget starts the server that the nodes check. It returns its address, and counts the requests.
func startTarget(b *testing.B, served *atomic.Int64) string {
	b.Helper()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		served.Add(1)
		_, _ = io.WriteString(w, "<p>All is well.</p>\n")
	}))
	b.Cleanup(server.Close)
	return server.Listener.Addr().String()
}
