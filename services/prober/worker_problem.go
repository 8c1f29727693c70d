package prober

import (
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/plugin/worker"
)

const (
	keyWorker = "plugins worker"
	// faultShown is how long a fault of the process that runs the included plugins remains a problem.
	faultShown = 10 * time.Minute
)

// reportWorker reports the latest fault of the process that runs the included plugins.
func (p *Prober) reportWorker(now time.Time) {
	state := p.runner.WorkerState()
	p.workerFaults.Store(state.Faults)
	if p.o.Problems == nil {
		return
	}
	if found, ok := workerProblem(state, now); ok {
		p.o.Problems.Report(keyWorker, found)
	} else {
		p.o.Problems.Resolve(keyWorker)
	}
}

// workerProblem returns the problem that a worker's state means, if there is one.
func workerProblem(s worker.State, now time.Time) (events.Problem, bool) {
	if s.Faults == 0 || now.Sub(s.At) > faultShown {
		return events.Problem{}, false
	}
	at := s.At.UTC().Format("15:04:05 UTC")
	return problem.New(problem.WorkerFailed, events.Problem{
		Cause: problem.Facts(s.Last, at, s.Faults),
		Text: fmt.Sprintf("the process that runs the included plugins %s (%s, %s since the start)",
			s.Last, at, events.Count(int(s.Faults), "fault")),
		Remedy: "nothing, if it is rare: checks go on, and none was down because of it. Otherwise, report it as a bug of dmonitor",
	}), true
}
