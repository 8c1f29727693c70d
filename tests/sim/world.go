package sim

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// Times of a story.
const (
	interval = 10 * time.Second
	timeout  = 2 * time.Second
	maxDelay = round.Grace      // of a message: a message that is later than that can't be distinguished from a new one
	faulty   = 10 * time.Minute // for how long things go wrong
	calmness = 4 * time.Minute  // how long nothing fails afterwards
	calmFor  = 70 * time.Second // how soon everything must be repaired
)

// start is when every story starts.
var start = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// World is one story.
type World struct {
	rng     *rand.Rand
	now     time.Time
	elapsed time.Duration // from the start until now
	queue   agenda
	calm    bool // the faults are over

	disturbed time.Time // when something else than a mail server last failed

	nodes []*node
	hosts []*host
	net   network
	log   outageLog
	post  postOffice
	team  team
	defs  map[events.Check]events.Definition
	runs  map[string]run // by the id of the result
	saw   map[seen][]run // what each node saw, one after the other
	agree int

	trace    bytes.Buffer
	failures []string
	Stats    Stats
}

// Stats count what happened, to show that a successful run has tested something.
type Stats struct {
	Opened, Closed, Dismissed, Mails, Window             int
	Crashes, Freezes, Cuts, Disks, Runs, Refused, Unsure int
	Uncommitted, Mentions, Covered, Groups               int
	Replayed                                             int // rounds
	Removed                                              int // outages that ended because their check was removed
	Standby                                              int // how often an arbiter left the results to others
	Refusals, Postponed, Merged                          int // faults of mail servers; notices that waited, and that went out with another one
	Steps                                                int // notifications that were due later than others
	Reported                                             int // outages that nobody was notified of in time, for a reason that was reported
}

func (s *Stats) add(o Stats) {
	s.Opened, s.Closed, s.Dismissed = s.Opened+o.Opened, s.Closed+o.Closed, s.Dismissed+o.Dismissed
	s.Mails, s.Window, s.Crashes, s.Freezes = s.Mails+o.Mails, s.Window+o.Window, s.Crashes+o.Crashes, s.Freezes+o.Freezes
	s.Disks += o.Disks
	s.Refusals, s.Postponed, s.Merged, s.Reported = s.Refusals+o.Refusals, s.Postponed+o.Postponed, s.Merged+o.Merged, s.Reported+o.Reported
	s.Steps += o.Steps
	s.Groups, s.Replayed, s.Removed = s.Groups+o.Groups, s.Replayed+o.Replayed, s.Removed+o.Removed
	s.Standby += o.Standby
	s.Uncommitted, s.Mentions, s.Covered = s.Uncommitted+o.Uncommitted, s.Mentions+o.Mentions, s.Covered+o.Covered
	s.Cuts, s.Runs, s.Refused, s.Unsure = s.Cuts+o.Cuts, s.Runs+o.Runs, s.Refused+o.Refused, s.Unsure+o.Unsure
}

// run is one run of a plugin, as it really was.
type run struct {
	node   string
	check  events.Check
	status events.Status
	at     time.Time
}

// seen is a check as a node sees it.
type seen struct {
	node  string
	check events.Check
}

// New prepares a story.
func New(seed uint64) *World {
	w := &World{
		rng: rand.New(rand.NewPCG(seed, 0x646d6f6e69746f72)), now: start,
		defs: map[events.Check]events.Definition{}, runs: map[string]run{}, saw: map[seen][]run{}, agree: 2,
	}
	w.post.w, w.log.w, w.net.w = w, w, w
	members := 3 + w.rng.IntN(3)
	shared := w.chance(0.3)
	for i := range members {
		n := newNode(w, fmt.Sprintf("n%d", i))
		if shared && i == members-1 && members > 3 {
			n.site = w.nodes[0].site
		}
		w.nodes = append(w.nodes, n)
	}
	w.openServers()
	for i := range 1 + w.rng.IntN(4) {
		h := &host{check: events.Check{Host: fmt.Sprintf("host%d", i), Test: "ssh"}, blindFrom: map[string]time.Time{}, fooled: map[string]time.Time{}}
		w.hosts = append(w.hosts, h)
		w.defs[h.check] = events.Definition{
			Run:      events.Run{Check: h.check, Plugin: "ssh", Timeout: events.Millis(timeout)},
			Interval: events.Millis(interval), Agree: w.agree,
		}
		if d := w.defs[h.check]; seed%3 == 0 { // Only as many sites as are needed run the checks of this story, and others replace them.
			d.Sites = w.agree
			w.defs[h.check] = d
		}
	}
	w.team.configure(w)
	return w
}

// Run plays the story and returns which rules were broken; nothing if none was.
func (w *World) Run() []string {
	w.log.elect()
	w.watch()
	for _, n := range w.nodes {
		w.after(w.upTo(3*time.Second), n.boot)
	}
	w.faults()
	w.at(start.Add(faulty), w.endFaults)
	for len(w.failures) == 0 {
		next, ok := w.queue.next(faulty + calmness)
		if !ok {
			break
		}
		w.now, w.elapsed = start.Add(next.at), next.at
		next.do()
	}
	if len(w.failures) == 0 {
		w.verdict()
	}
	return w.failures
}

// Trace returns what happened, one line each.
func (w *World) Trace() string { return w.trace.String() }

func (w *World) logf(format string, args ...any) {
	fmt.Fprintf(&w.trace, "%9.3f  ", w.now.Sub(start).Seconds())
	fmt.Fprintf(&w.trace, format, args...)
	w.trace.WriteByte('\n')
}

// wrong records that a rule is broken. The story ends there.
func (w *World) wrong(format string, args ...any) {
	w.logf("WRONG: "+format, args...)
	w.failures = append(w.failures, fmt.Sprintf(format, args...))
}

func (w *World) chance(p float64) bool { return w.rng.Float64() < p }

// upTo returns a random duration of at most d.
func (w *World) upTo(d time.Duration) time.Duration { return time.Duration(w.rng.Int64N(int64(d) + 1)) }

func (w *World) between(a, b time.Duration) time.Duration { return a + w.upTo(b-a) }

func (w *World) at(t time.Time, do func()) { w.queue.add(entry{t.Sub(start), do}) }

func (w *World) after(d time.Duration, do func()) { w.queue.add(entry{w.elapsed + d, do}) }
