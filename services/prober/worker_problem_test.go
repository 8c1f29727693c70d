package prober

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/services/prober/plugin/worker"
)

func TestWorkerProblem(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	if _, ok := workerProblem(worker.State{Starts: 7}, now); ok {
		t.Error("a problem without a fault")
	}
	s := worker.State{Faults: 2, Last: "stood still", At: now.Add(-time.Minute)}
	if p, ok := workerProblem(s, now); !ok || p.Urgent || !strings.Contains(p.Text, "stood still (03:03:05 UTC, 2 faults") {
		t.Errorf("%v %+v", ok, p)
	}
	if _, ok := workerProblem(s, now.Add(faultShown)); ok {
		t.Error("a fault is a problem for ever")
	}
}

// faultyWorker is a runner whose worker has had a fault.
type faultyWorker struct {
	Runner
	at time.Time
}

func (f faultyWorker) WorkerState() worker.State { return worker.State{Faults: 1, At: f.at} }

func TestFaultOfTheWorkerIsReportedForAWhile(t *testing.T) {
	t.Parallel()
	reported := &problemtest.List{}
	p := Prober{runner: faultyWorker{at: noon}, o: Options{Problems: reported}}
	p.reportWorker(noon)
	if len(reported.All()) != 1 {
		t.Errorf("at first, the problems are %v", reported)
	}
	p.reportWorker(noon.Add(2 * faultShown))
	if len(reported.All()) != 0 {
		t.Errorf("later, the problems are %v", reported)
	}
}
