package round

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/standing"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// State is everything that an arbiter knows. Its size is bounded by checks times nodes: when a new node sends a result, those
// that are down and have sent none for ForgetAfter are dropped.
type State struct {
	by         string            // this arbiter's name
	alone      bool              // see Alone
	now        time.Time         // of the latest input
	configured bool              // the configuration has been read
	nodes      map[string]*node  // that are up
	up         []events.Presence // the same, sorted by name; nil: not computed yet
	checks     map[events.Check]*check
	defs       []events.Definition                // sorted by host and test
	paused     []events.Pause                     // checks that are missing in defs only for now
	off        map[events.Check]string            // the same because of a file, with its source
	locate     func(*events.Outage) *events.Where // see Locate
	timers     timers
	slept      Slept
	stored     time.Time         // when the log last settled one of this arbiter's proposals
	clock      moment.Correction // see Correct
	rounds     Rounds
	previous   lastResult // of the node whose result may start a round: its result before that one
	out        []Decision
	changed    []events.Check // see Changed
	allChanged bool
	odd        uint64 // see UnusualChanges

	// countsEveryVote is set only to replay a round that was stored before there were outsiders. Rounds are kept for 92 days.
	countsEveryVote bool

	spareResults   []standing.Result // these two only spare allocations
	spareJudgement events.Judgement
}

// node is a prober that is up.
type node struct {
	name, site string
	plugins    []string // sorted
}

// check is the state of one check. The configuration and the log add entries.
type check struct {
	events.Check
	def        *events.Definition // nil: not configured
	lostBy     string             // the group that had it before it was removed; empty: none
	missing    time.Time          // since when the configuration doesn't have it; zero: it has, or none has been read yet
	results    []*lastResult      // one per node that has sent one, sorted by node
	round      *round             // current, or decided and not committed yet
	pending    *proposal          // decided and not committed yet
	outage     *events.Outage     // open and committed; nil: up
	seq        uint64             // of the last committed event
	last       string             // id of that event
	ended      []string           // ids of the latest outages that have ended, at most maxEnded
	closed     time.Time          // when the last outage was closed, according to the log; zero: no known one
	shortSince time.Time          // since when too few sites can run it; zero: enough can
	blind      bool
	// when a remote prober last voted, or else when this arbiter began to wait for one; only with def.Fallback
	proberVoted time.Time
	// the node has voted DOWN since before a prober's last vote, which is UP; only with def.Fallback
	disputed bool
	// when a node that runs the check last voted DOWN
	lastDown time.Time
	wake     time.Time // when the check needs a tick; zero: never
	slot     int       // place in timers, -1: none
}

// New returns the state of an arbiter that has just started. Its proposals are signed with the name by.
func New(by string) *State {
	return &State{by: by, nodes: map[string]*node{}, checks: map[events.Check]*check{}}
}

// Alone sets whether the arbiter publishes an event as uncommitted even if only one node has voted. Set it while the bus has a single
// member: no other arbiter can know better, and if its disk is full, nobody else notifies people.
func Alone(s *State, alone bool) { s.alone = alone }

// Apply handles one input and returns the decisions, in the order in which the caller must carry them out. now must never go
// backwards. The caller must not change afterwards what in points to.
func Apply(s *State, in Input, now time.Time) []Decision {
	s.now = now
	s.handleTimers(now)
	switch in.(type) {
	case CatalogChanged, Committed, Rewound, ProposalFailed, Remembered, Unwatched:
		s.allChanged = true
		s.odd++
	}
	switch in := in.(type) {
	case Arrived:
		s.arrived(in.Result, now)
	case History:
		s.history(in.Result, in.Time, now)
	case NodePresent:
		s.present(in.Presence, now)
	case NodeGone:
		s.gone(in.Node, now)
	case CatalogChanged:
		s.paused = in.Paused
		s.off = in.Off
		s.catalog(in.Checks, now)
	case Committed:
		s.committed(in.Outage, in.Seq, now)
	case Rewound:
		s.rewind(in, now)
	case ProposalFailed:
		s.failed(in, now)
	case Remembered:
		s.remember(in, now)
	case Slept:
		s.slept = in
		s.recordForAll(now, func(c *check) tapeInput { return tapeInput{Slept: in.of(c.Check)} })
	case Unwatched:
		s.unwatched(now)
	case Forgotten:
		s.forget(in)
	case Found:
		s.found(in.Finding, now)
	case Retry:
		s.proposeAgain()
	case Tick:
	}
	out := s.out
	s.out = nil
	return out
}

// arrived is called most often. An ordinary OK result of a check that is up is only stored.
func (s *State) arrived(r *events.Result, now time.Time) {
	c := s.checks[r.Check]
	if c == nil || c.def == nil || !c.def.LooksFrom(r.Node) {
		return
	}
	if c.round != nil {
		now = c.round.now(now)
	}
	vote := r.Status.Vote()
	w := s.result(c, r.Node, r.Site, now)
	if vote == c.startingVote() {
		s.previous = *w
	}
	wasDisputed := c.disputed
	c.noteProber(r, now)
	before, itself := w.overtaken(r.ID, now)
	if before || !w.isNew(r.ID) {
		return
	}
	if c.recording() {
		c.round.tape.add(tapeInput{Arrived: r}, now)
	}
	undecided := w.undecided()
	hadSilence := w.reach.Silent
	isFirstBeat := w.awaitsBeat != r.AwaitsBeat
	if w.vote != events.Up || c.outage != nil || isFirstBeat {
		s.change(c)
	}
	s.noteResult(w, r)
	w.update(r, now, c.outage != nil)
	s.noteReach(c, w, r.Status, r.Probe)
	if w.reach.Silent && c.round == nil {
		s.learnFromSiblings(c)
		s.previous.reach.Reached = w.reach.Reached // for the tape
	}
	if undecided != w.undecided() || wasDisputed != c.disputed || hadSilence || c.hasSilence() {
		s.updateBlind(c, now)
	}
	if vote == events.Down {
		c.lastDown = now
	}
	switch {
	case itself:
	case c.round != nil && !c.round.def.LooksFrom(r.Node): // The definition from the start of the round counts.
	case c.round != nil:
		c.round.record(r, now)
		s.judge(c, now)
	case c.pending != nil:
	case c.outage == nil && vote == events.Down:
		s.startOpeningRound(c, w, r, now)
	case c.outage != nil && vote == events.Up:
		s.startClosingRound(c, w, r, now)
	}
}

func (s *State) history(r *events.Result, at, now time.Time) {
	c := s.checks[r.Check]
	if c == nil || c.def == nil || !c.def.LooksFrom(r.Node) {
		return
	}
	if c.recording() {
		now = c.round.now(now)
		c.round.tape.add(tapeInput{History: r, Came: c.round.tape.inRound(at)}, now)
	}
	c.noteProber(r, at)
	if w := s.result(c, r.Node, r.Site, now); w.arrived.Before(at) && !w.live {
		s.change(c)
		s.noteResult(w, r)
		w.updateFromHistory(r, at, c.outage)
		s.noteReach(c, w, r.Status, r.Probe)
		if r.Status.Vote() == events.Down && at.After(c.lastDown) {
			c.lastDown = at
		}
		s.updateBlind(c, now)
	}
}

// startingVote returns the vote that can start a round; empty during a round and until its outcome is committed.
func (c *check) startingVote() events.Vote {
	switch {
	case c.round != nil || c.pending != nil:
		return ""
	case c.outage != nil:
		return events.Up
	default:
		return events.Down
	}
}

func (s *State) emit(d Decision) { s.out = append(s.out, d) }

// entry returns the check, and adds it if it is new.
func (s *State) entry(name events.Check) *check {
	c := s.checks[name]
	if c == nil {
		c = &check{Check: name, slot: -1}
		s.checks[name] = c
	}
	return c
}

// sorted returns the checks by host, then test, so that decisions always have the same order.
func (s *State) sorted() []*check {
	all := make([]*check, 0, len(s.checks))
	for _, c := range s.checks {
		all = append(all, c)
	}
	slices.SortFunc(all, func(a, b *check) int { return a.Check.Compare(b.Check) })
	return all
}
