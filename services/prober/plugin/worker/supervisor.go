package worker

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/plugins/frames"
)

const (
	// startTimeout is how long a worker may take until it is ready. Usually it takes some hundredths of a second.
	startTimeout = 15 * time.Second
	// A worker is replaced after so many runs, so much time, or with so much memory, whatever may have accumulated in it.
	maxRuns   = 100_000
	maxAge    = time.Hour
	maxMemory = 96 << 20
	// runMemory is added to maxMemory for each run that waits. A second worker would free none of that, and take as much again for its pages.
	runMemory = 1 << 20
	// leastAge is how long a worker runs at least before another one replaces it. It bounds the cost of a file that keeps changing.
	leastAge = 10 * time.Second
	// maxDelay bounds the wait before another start after several faults. After the first one there is none.
	maxDelay = time.Minute
	// steadyAfter is how long a worker must have run for its fault to count as the first one.
	steadyAfter = time.Minute
	// unfitFor is how long a program that didn't become a worker is not tried again.
	unfitFor = time.Minute
)

// ErrNone means that no worker can take the run. The caller runs the plugin as a program.
var ErrNone = errors.New("no worker is ready")

// errNoWorker is returned for a program that can't be a worker, because it is older.
var errNoWorker = errors.New("the program is no worker")

// FaultError is a failure of the worker during a run.
type FaultError struct{ Why string }

// Error implements error.
func (f *FaultError) Error() string { return "the process that runs the included plugins " + f.Why }

// State is what the prober reports about its workers.
type State struct {
	Starts uint64    // workers that were started
	Faults uint64    // workers that failed
	Last   string    // how the latest one failed
	At     time.Time // when
	Memory uint64    // bytes that the workers have now; 0 while few runs wait in them
}

// Supervisor manages the workers. It is safe for concurrent use.
type Supervisor struct {
	launch Launcher
	all    sync.WaitGroup // goroutines

	mu       sync.Mutex // guards what follows
	closed   bool
	current  *process
	living   map[*process]bool // all that have not ended
	starting bool
	next     time.Time // when another one may be started
	failures int       // in a row
	unfit    Program   // this one is no worker
	unfitAt  time.Time // when that was found
	state    State
}

// New returns a Supervisor. The caller closes it when no Run is in progress.
func New(launch Launcher) *Supervisor {
	return &Supervisor{launch: launch, living: map[*process]bool{}}
}

// Close kills all workers, and returns when they have ended.
func (s *Supervisor) Close() {
	s.mu.Lock()
	s.closed = true
	for p := range s.living {
		p.os.Kill()
	}
	s.mu.Unlock()
	s.all.Wait()
}

// State returns the current state.
func (s *Supervisor) State() State {
	s.mu.Lock()
	defer s.mu.Unlock()
	state := s.state
	for p := range s.living {
		if p.crowded() {
			state.Memory += p.os.Memory()
		}
	}
	return state
}

// Run runs a plugin in a worker of this program. Late means that the plugin has not ended at its timeout. The error is ErrNone,
// a FaultError, or that of the context.
func (s *Supervisor) Run(ctx context.Context, program Program, c frames.Call) (r frames.Reply, late bool, err error) {
	p := s.ready(program)
	if p == nil {
		return frames.Reply{}, false, ErrNone
	}
	run, err := p.send(c)
	if err != nil {
		return frames.Reply{}, false, fmt.Errorf("%w: %w", ErrNone, err)
	}
	select {
	case a := <-run.done:
		return a.Reply, a.late, a.err
	case <-ctx.Done():
		p.cancel(run)
		return frames.Reply{}, false, ctx.Err()
	}
}

// ready returns the worker for a program; nil if there is none now. It starts another one if that is due.
func (s *Supervisor) ready(program Program) *process {
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.current
	fits := p != nil && p.program.same(program)
	if !fits || p.worn() {
		s.startLocked(program)
	}
	if !fits || p.refuses.Load() {
		return nil
	}
	return p
}

// startLocked starts a worker in the background, unless it is too early. The caller holds the lock.
func (s *Supervisor) startLocked(program Program) {
	if s.closed || s.starting || s.unfit.same(program) && time.Since(s.unfitAt) < unfitFor || time.Now().Before(s.next) {
		return
	}
	s.starting = true
	s.all.Go(func() {
		p, err := s.start(program)
		s.mu.Lock()
		defer s.mu.Unlock()
		s.starting = false
		switch {
		case errors.Is(err, errNoWorker):
			s.unfit, s.unfitAt = program, time.Now()
		case err != nil && !s.closed:
			s.failed(time.Now(), err.Error())
		case err == nil:
			s.state.Starts++
			s.next = time.Now().Add(leastAge)
			if s.current != nil {
				s.current.retire()
			}
			s.current = p
		}
	})
}

// start starts a worker and waits until it is ready.
func (s *Supervisor) start(program Program) (*process, error) {
	p, err := newProcess(s.launch, program)
	if err != nil {
		return nil, fmt.Errorf("is missing: %w", err)
	}
	s.mu.Lock()
	s.living[p] = true
	if s.closed {
		p.os.Kill()
	}
	s.mu.Unlock()
	s.all.Go(p.watch)
	s.all.Go(func() { s.ended(p, p.follow()) })
	select {
	case <-p.ready:
		return p, nil
	case <-p.gone:
		if p.killed { // An older program ends by itself.
			return nil, errors.New("was killed while it started")
		}
		return nil, errNoWorker
	case <-time.After(startTimeout):
		p.retire()
		p.os.Kill()
		return nil, fmt.Errorf("was not ready after %v", startTimeout)
	}
}

// ended removes a worker that has ended. If it was the current one, the next one starts at once.
func (s *Supervisor) ended(p *process, why string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.living, p)
	if s.current == p {
		s.current = nil
	}
	if s.closed || why == "" {
		return
	}
	s.failed(p.started, why)
	s.startLocked(p.program)
}

// failed records a fault. The caller holds the lock.
func (s *Supervisor) failed(started time.Time, why string) {
	now := time.Now()
	if now.Sub(started) > steadyAfter {
		s.failures = 0
	}
	s.next = now
	if s.failures > 0 {
		s.next = now.Add(moment.Doubled(time.Second, s.failures, maxDelay))
	}
	s.failures++
	s.state.Faults++
	s.state.Last, s.state.At = why, now
}
