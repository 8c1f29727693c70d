package sim

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
	"github.com/dmonitor/dmonitor/services/mailer/quiet"
)

// Times of a story.
const (
	interval = 10 * time.Second
	timeout  = 2 * time.Second
	maxDelay = round.Grace      // of a message: a message that is later than that can't be distinguished from a new one
	maxSkew  = 5 * time.Second  // of a clock, each way
	faulty   = 10 * time.Minute // for how long things go wrong
	calmness = 4 * time.Minute  // how long the real arbiters run afterwards
	calmFor  = 70 * time.Second // how soon they must have repaired everything
	epilogue = 8 * time.Minute  // how long the mailers run afterwards, unless a check may be flapping
)

// start is when every story starts.
var start = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// World is one story.
type World struct {
	rng     *rand.Rand
	now     time.Time
	elapsed time.Duration // from the start until now
	queue   agenda
	over    bool // the faults are
	end     time.Time

	real     bool // the real arbiters and schedulers decide, not the script
	detailed bool // messages have their whole text
	heldUp   bool // see heldUpSeeds
	backsOff bool // a blocked node goes on starting rounds, less and less often, as with arbiters of 1.2
	jitter   float64
	flapping int // see quiet.New
	format   int // of outages; 0: the safety net doesn't apply
	sabotage sabotage
	rewrite  func(events.Message) // changes each message on its way to the bus; nil: nothing does

	backlog  bool          // the mailers have smallLimits
	storm    bool          // many hosts fail within a short time
	patience time.Duration // how long a notification may take while nothing fails

	wrongClocks bool                 // wall clocks are set, in both directions
	decisions   map[string]time.Time // with such clocks: when each event was really decided first
	misdated    spans                // and when any of them was wrong
	roundPause  time.Duration        // until a fallback that everybody has missed begins again

	nodes []*node
	hosts []*host
	net   network
	bus   cluster
	log   outageLog
	traps []*trap
	rough spans // when anything but a server failed

	teams     []*team // every edition of the configuration
	hostFiles []events.HostFile
	people    people
	servers   []serverFault
	relays    bool       // each node has a mail server of its own
	post      []*message // every attempt to send one, in the order in which they began

	substitutes map[string]bool // the notices that were offered to the queue because somebody else can't be reached

	runs  map[string]run // by the id of the result
	saw   map[seen][]run // what each node saw, one after the other
	agree int

	trace    *bytes.Buffer // nil: nobody reads it
	failures []string
	excuses  map[limit]int // how often the judge has accepted each limit
	Stats    Stats

	loss span // when a plot takes the majority away during a wait; zero: none does
}

// Stats count what happened, to show that a successful run has tested something.
type Stats map[string]int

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

// New prepares a story. What happens to hosts, nodes, servers and the configuration is decided here, so it doesn't depend on the mailers.
func New(seed uint64) *World {
	w := &World{
		rng: rand.New(rand.NewPCG(seed, 0x646d6f6e69746f72)), now: start, end: start.Add(faulty + epilogue),
		real: seed%20 == 6 || seed%20 == 11, detailed: seed%8 == 0, heldUp: hasHeldUp(seed), roundPause: usualRoundPause, patience: patience,
		runs: map[string]run{}, saw: map[seen][]run{}, agree: 2, Stats: Stats{}, excuses: map[limit]int{}, substitutes: map[string]bool{},
	}
	w.net.w = w
	if hasWrongClocks(seed) || waitsByWrongClocks(seed) { // The real arbiters have their own tests of that.
		w.wrongClocks, w.real = true, false
		w.decisions = map[string]time.Time{}
	}
	if hasStorm(seed) { // They would take too long with so many checks.
		w.storm, w.real = true, false
		w.backlog = hasBacklog(seed)
	}
	w.real = (w.real || hasOddVotes(seed)) && !hasCustomer(seed)
	if w.chance(0.12) {
		w.flapping, w.end = quiet.FlapsAfter, w.end.Add(steadyAfter)
	}
	members := pick(w, 3, 3, 3, 3, 4, 5)
	for i := range members {
		w.nodes = append(w.nodes, newNode(w, i))
	}
	if members > 3 && w.real && w.chance(0.3) {
		w.nodes[members-1].site = w.nodes[0].site
	}
	for _, n := range w.nodes {
		n.presence = outbox.Present{Node: n.name, Site: n.site, Plugins: []string{"ssh"}, Arbiter: true}
	}
	w.bus.open(w)
	w.log = outageLog{stream: w.bus.outages, last: map[events.Check]uint64{}}
	w.planHosts(seed%3 == 0)
	if hasOddVotes(seed) {
		w.planOddVotes()
	}
	if hasWaits(seed) {
		w.planWaits()
		w.planWaitPlot(seed)
	}
	if w.storm {
		w.planStorm(isStranded(seed))
	}
	if seed%40 == 13 {
		w.planSlowHost()
	}
	switch {
	case hasCrew(seed):
		w.planCrew(dayCrew)
	case hasSleepers(seed):
		w.planSleepers()
	default:
		w.planTeam()
	}
	if hasCustomer(seed) {
		w.planCustomer()
	}
	if w.people.w = w; seed%40 != 19 { // Some relapses come alone, because everything else excuses something.
		w.planPeople()
		w.planServers()
		w.planFaults()
	}
	if w.wrongClocks {
		w.planClocks()
	}
	switch seed % 20 {
	case 5, 15:
		w.planStutter()
	case 17:
		w.planLateRecord()
	case 19:
		w.planRelapse()
	}
	return w
}

// Run plays the story and returns which rules were broken; nothing if none was.
func (w *World) Run() []string { return w.play(func() { newJudge(w).verdict() }) }

// play plays the story until a rule is broken. If none is, it calls verdict at the end.
func (w *World) play(verdict func()) []string {
	w.changed()
	for _, n := range w.nodes {
		w.after(w.upTo(3*time.Second), n.boot)
	}
	w.at(start.Add(faulty), w.endFaults)
	for len(w.failures) == 0 {
		next, ok := w.queue.next(w.end.Sub(start))
		if !ok {
			verdict()
			break
		}
		w.now, w.elapsed = start.Add(next.at), next.at
		next.do()
	}
	return w.failures
}

// Traced makes the world write down what happens. That doesn't change the story.
func (w *World) Traced() *World {
	w.trace = new(bytes.Buffer)
	w.describe()
	return w
}

// Trace returns what happened, one line each.
func (w *World) Trace() string { return w.trace.String() }

func (w *World) logf(format string, args ...any) {
	if w.trace != nil {
		fmt.Fprintf(w.trace, "%9.3f  %s\n", second(w.now), fmt.Sprintf(format, args...))
	}
}

// wrong records that a rule is broken. The story ends there.
func (w *World) wrong(format string, args ...any) {
	w.logf("WRONG: "+format, args...)
	w.failures = append(w.failures, fmt.Sprintf(format, args...))
}

func (w *World) count(what string) { w.Stats[what]++ }

func (w *World) chance(p float64) bool { return p > 0 && w.rng.Float64() < p }

func pick[T any](w *World, from ...T) T { return from[w.rng.IntN(len(from))] }

// upTo returns a random duration of at most d.
func (w *World) upTo(d time.Duration) time.Duration { return time.Duration(w.rng.Int64N(int64(d) + 1)) }

func (w *World) between(a, b time.Duration) time.Duration { return a + w.upTo(b-a) }

// latency returns how long a call or a message is on its way.
func (w *World) latency() time.Duration {
	if w.chance(w.jitter) {
		return w.upTo(400 * time.Millisecond)
	}
	return w.between(100*time.Microsecond, 5*time.Millisecond)
}

// sometime returns a span that is over when the faults end.
func (w *World) sometime(shortest, longest time.Duration) span {
	d := w.between(shortest, longest).Round(time.Second)
	from := start.Add(w.between(15*time.Second, faulty-d-time.Second).Round(time.Second))
	return span{from, from.Add(d)}
}

func (w *World) at(t time.Time, do func()) { w.queue.add(entry{max(t.Sub(start), w.elapsed), do}) }

func (w *World) after(d time.Duration, do func()) { w.queue.add(entry{w.elapsed + d, do}) }
