package plugin

import (
	"maps"
	"os"
	"slices"
	"sync"

	"github.com/dmonitor/dmonitor/services/prober/plugin/worker"
)

// workers has a worker for each program with included plugins. Mostly that is one, but people may link some plugins to dmonitor-plugins,
// while dmonitor itself runs the others. The worker of a program that nothing links to any more idles until the node stops.
type workers struct {
	start func(m *meter, program string, requests, replies *os.File) (worker.Process, error)

	mu        sync.Mutex // guards what follows
	byProgram map[string]*meteredWorker
}

type meteredWorker struct {
	*worker.Supervisor
	meter meter
}

// of returns the worker of a program.
func (ws *workers) of(program string) *meteredWorker {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	if w := ws.byProgram[program]; w != nil {
		return w
	}
	w := &meteredWorker{}
	w.Supervisor = worker.New(func(path string, requests, replies *os.File) (worker.Process, error) {
		return ws.start(&w.meter, path, requests, replies)
	})
	if ws.byProgram == nil {
		ws.byProgram = map[string]*meteredWorker{}
	}
	ws.byProgram[program] = w
	return w
}

func (ws *workers) all() []*meteredWorker {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	return slices.Collect(maps.Values(ws.byProgram))
}

// State returns the sums of all workers, and the latest fault.
func (ws *workers) State() (sum worker.State) {
	for _, w := range ws.all() {
		s := w.State()
		sum.Starts += s.Starts
		sum.Faults += s.Faults
		sum.Memory += s.Memory
		if s.At.After(sum.At) {
			sum.At = s.At
			sum.Last = s.Last
		}
	}
	return sum
}

// Close kills all workers, and returns when they have ended.
func (ws *workers) Close() {
	for _, w := range ws.all() {
		w.Close()
	}
}
