package summary_test

import (
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/history/summary"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var nodes = []string{"fra", "nyc", "sgp"}

// fleet returns the hour of 2,000 checks on three nodes, and results of all of them. Each check has run 60 times.
func fleet(checks int) (*summary.Book, []*events.Result) {
	s := standings{}
	var results []*events.Result
	for i := range checks {
		c := events.Check{Host: fmt.Sprintf("www%d.example.com", i), Test: "ssh"}
		s[c] = summary.Up
		for j, n := range nodes {
			took := time.Duration(20+30*j)*time.Millisecond + time.Duration(i)*time.Microsecond
			results = append(results, &events.Result{Node: n, Site: n, Check: c, Status: events.OK, Elapsed: events.Millis(took)})
		}
	}
	b := summary.NewHour(ten)
	b.Pass(ten, all(s))
	for i := range 60 {
		for _, r := range results {
			took := r.Elapsed
			r.Elapsed += took * events.Millis(i*i%37) / 100 // up to a third more
			b.AddResult(r)
			r.Elapsed = took
		}
	}
	return b, results
}

// BenchmarkAddResult measures one result. Compare with BenchmarkRoutine in package round.
func BenchmarkAddResult(b *testing.B) {
	book, results := fleet(2000)
	b.ReportAllocs()
	for n := 0; b.Loop(); n++ {
		book.AddResult(results[n%len(results)])
	}
}

// BenchmarkPass measures one call of Pass for 2,000 checks.
func BenchmarkPass(b *testing.B) {
	s := standings{}
	for i := range 2000 {
		s[events.Check{Host: fmt.Sprintf("www%d.example.com", i), Test: "ssh"}] = summary.Up
	}
	book := summary.NewHour(ten)
	for b.Loop() {
		book.Pass(ten, all(s))
	}
}

// BenchmarkSize reports how much memory an hour takes per check and node.
func BenchmarkSize(b *testing.B) {
	heap := func() uint64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.GC()
		runtime.ReadMemStats(&m)
		return m.HeapAlloc
	}
	for b.Loop() {
		book, results := fleet(2000)
		with := heap()
		runtime.KeepAlive(book)
		b.ReportMetric(float64(with-heap())/float64(len(results)), "B/check·node")
		runtime.KeepAlive(results) // the book shares their names, as the state machine does
	}
}
