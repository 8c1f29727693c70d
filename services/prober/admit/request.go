package admit

import (
	"math"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Request is a job or a confirmation: one run of a check.
type Request struct {
	events.Run
	ID       string        // of the result it will have
	Confirms string        // the confirmation that it answers; empty for a job
	Owner    string        // see events.Job
	Hurried  bool          // see events.Job
	Due      time.Time     // of the job
	Arrived  time.Time     // by this process's monotonic clock
	MaxWait  time.Duration // after that its result is useless; a job's interval
	Limit    time.Duration // the timeout of this run; Next sets it

	history *history
	line    *line
	rank    float64 // the lowest in a line goes first

	// While it runs:
	started  time.Time
	need     need
	awake    bool // its plugin computes, or hasn't been seen to sleep yet
	counted  bool // it counts as computing
	stopped  bool
	retrying bool      // its latest try has failed at once
	failedAt time.Time // when; zero if the throttle doesn't count it
	fails    int       // of its check, when its latest try started
	wide     bool      // the window could have been narrower then
}

// Program returns the plugin that a run starts in the end.
func Program(run events.Run) string {
	run, _ = run.Unwrap()
	run, _ = run.Unrestricted()
	return run.Plugin
}

// leastSize is what a request counts for at least, so that one limit bounds both their number and their memory.
const leastSize = 1 << 10

// size returns about how much memory the request needs.
func (r *Request) size() int {
	n := len(r.Host) + len(r.Test) + len(r.Plugin) + len(r.ID) + len(r.Confirms) + len(r.Owner)
	for _, a := range r.Args {
		n += len(a)
	}
	return max(n, leastSize)
}

func (r *Request) late(now time.Time) bool { return now.Sub(r.Arrived) > r.MaxWait }

// rankOf returns a request's place in its line. Each check draws a lot between 0 and 1 for each interval, the same on all nodes. The lot
// advances by the golden ratio, so low ones come round evenly. Divided by the interval, it gives each check as many runs a minute as the others.
func rankOf(r *Request) float64 {
	if r.Confirms != "" {
		return -float64(r.Arrived.UnixMicro())
	}
	const golden, prime = 0x9e3779b97f4a7c15, 0x100000001b3
	var lot uint64
	for _, name := range [...]string{r.Host, r.Test} {
		for i := range len(name) {
			lot = (lot ^ uint64(name[i])) * prime
		}
		lot = (lot ^ lot>>29) * golden
	}
	interval := max(r.MaxWait, 1)
	lot += uint64(r.Due.UnixNano()/int64(interval)) * golden //nolint:gosec // it may wrap around
	return float64(lot) / math.MaxUint64 / interval.Seconds()
}

// Short is what a node lacks.
type Short int

// What a node may lack.
const (
	Slots Short = iota
	Processor
	Memory
	Worker    // processor time for the included plugins
	Programs  // slots for programs, because of the memory that they might take
	RunMemory // memory for more included plugins that wait for their hosts
	Files     // open files for those
	Rounds    // processor time of the arbiters; see throttle
)

func (s Short) String() string {
	return [...]string{"slots", "CPU", "memory", "CPU", "memory", "memory", "open files", "CPU for rounds"}[s]
}

// Label returns the value for the metric's label "short", which people's queries depend on.
func (s Short) Label() string {
	return [...]string{"slots", "processor time", "memory", "processor time", "memory", "memory", "open files", "processor time"}[s]
}

// Drop is a request that is not run.
type Drop struct {
	*Request
	Full bool // there was no room to wait; otherwise it waited too long
}
