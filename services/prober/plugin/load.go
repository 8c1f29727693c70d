package plugin

import (
	"bytes"
	"io/fs"
	"strconv"
	"sync"
	"time"
)

// The worker's load is measured after so many runs and so much time, so that a node with few checks pays next to nothing for it.
const (
	loadRuns  = 16
	loadEvery = 250 * time.Millisecond
)

// Load is how the worker has lately used its one core.
type Load struct {
	Busy float64       // the part of the time in which it computed or waited for a processor
	Each time.Duration // its processor time for one run, on average
}

// meter measures the load of the newest worker.
type meter struct {
	mu        sync.Mutex
	tasks     fs.FS            // the worker's folder "task" in /proc
	threads   map[string]Usage // as of since, by id
	since     time.Time
	runs      int // that have ended since then
	active    int // runs
	unsent    Load
	cpu, done float64 // processor time and runs; the latest count most
}

// follow begins to measure a worker that has just started.
func (m *meter) follow(tasks fs.FS, now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.tasks, m.threads, m.since, m.runs = tasks, nil, now, 0
}

// began counts a run. When many begin, it measures, so that the idle time before them doesn't hide the load.
func (m *meter) began(now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.active++
	if m.active == loadRuns {
		m.measure(now)
	}
}

// ended counts a run. It returns the load if there is a new measurement. A run that is down always asks for one.
func (m *meter) ended(now time.Time, down bool) (l Load) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.active, m.runs = m.active-1, m.runs+1
	if down || m.runs >= loadRuns {
		m.measure(now)
	}
	l, m.unsent = m.unsent, Load{}
	return l
}

// measure reads the worker's threads, unless it is too early. The caller holds the lock.
func (m *meter) measure(now time.Time) {
	if now.Sub(m.since) < loadEvery || m.tasks == nil {
		return
	}
	var cpu, waited time.Duration
	threads := map[string]Usage{}
	ids, _ := fs.ReadDir(m.tasks, ".") // It may have ended.
	for _, id := range ids {
		text, _ := fs.ReadFile(m.tasks, id.Name()+"/schedstat")
		if u, ok := parseSchedstat(text); ok {
			before := m.threads[id.Name()]
			threads[id.Name()], cpu, waited = u, cpu+u.CPU-before.CPU, max(waited, u.Waited-before.Waited) // Threads wait side by side.
		}
	}
	m.cpu, m.done = m.cpu*3/4+float64(cpu), m.done*3/4+float64(m.runs)
	m.unsent = Load{Busy: min(float64(cpu+waited)/float64(now.Sub(m.since)), 1), Each: time.Duration(m.cpu / max(m.done, 1))}
	m.threads, m.since, m.runs = threads, now, 0
}

// parseSchedstat reads the nanoseconds that a thread has run, and has waited to run.
func parseSchedstat(text []byte) (u Usage, ok bool) {
	words := bytes.Fields(text)
	if len(words) < 2 {
		return Usage{}, false
	}
	cpu, err1 := strconv.ParseUint(string(words[0]), 10, 56)
	waited, err2 := strconv.ParseUint(string(words[1]), 10, 56)
	return Usage{CPU: time.Duration(cpu), Waited: time.Duration(waited)}, err1 == nil && err2 == nil //nolint:gosec // 56 bits
}
