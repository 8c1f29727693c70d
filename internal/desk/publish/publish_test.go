package publish

import (
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/bus/bustest"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/testkit"
)

// successes counts the comparisons that have worked, because each resolves the problem.
type successes struct{ atomic.Int64 }

func (*successes) Report(string, events.Problem) {}
func (s *successes) Resolve(string)              { s.Add(1) }

// A writer may die before it has published. The configuration doesn't change then, so nothing asks for a comparison.
func TestRunComparesUnasked(t *testing.T) {
	var compared successes
	p := New(Options{Bus: bustest.New(t, 1).Bus(0), Now: time.Now, Problems: &compared})
	p.period = time.Millisecond
	var running sync.WaitGroup
	running.Go(func() { _ = p.Run(t.Context()) })
	t.Cleanup(running.Wait)
	testkit.Eventually(t, "it compares again and again", func() bool { return compared.Load() >= 20 })
}
