package trouble

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Kind is a kind of decision.
type Kind string

// The kinds of decisions.
const (
	Propose     Kind = "propose"     // write Trouble to the log if Last still is the key's last sequence
	Uncommitted Kind = "uncommitted" // publish Trouble to the mailers, which notify people without a majority
	Adopted     Kind = "adopted"     // the log has a new event, Trouble
)

// Kinds lists every kind.
var Kinds = []Kind{Propose, Uncommitted, Adopted}

// Decision is one decision about one trouble.
type Decision struct {
	Kind    Kind
	Trouble *events.Trouble // not to be changed
	Last    uint64          // of Propose: the key's last sequence, 0 if it has none
	Try     int             // of Propose and Uncommitted: 1 for the first
	Since   time.Time       // of Uncommitted: since when nothing can be committed
}

// State is everything that an arbiter knows about dmonitor itself. Its size is bounded by the number of checks and nodes.
type State struct {
	by        string // this arbiter's name
	rules     Rules
	graceFrom time.Time // graces start here at the earliest: the start, or the return of the majority
	keys      map[events.TroubleKey]*keyState
	out       []Decision
	clock     moment.Correction // see Correct

	nodes    map[string]*node
	disks    map[string]*disk     // of members that have had a problem
	crashes  map[string]*crashes  // of nodes that have kept dying
	former   map[string]time.Time // as in Members
	checks   blindChecks
	majority majority
	reach    reach
	cut      condition
	behind   condition
	tooOld   condition
	offline  condition

	lastOffline time.Time // when a node was last offline

	certificates reportedProblems
	senders      reportedProblems
}

// keyState is the last event of a key in the log, and the event that is being written.
type keyState struct {
	key        events.TroubleKey
	last       *events.Trouble // the last event of the log; nil: none
	seq        uint64
	learned    time.Time       // when this arbiter got last
	writing    *events.Trouble // the event that the caller is writing
	tries      int             // failed attempts in a row
	retry      time.Time       // no attempt before
	disputes   int             // ended events in a row that contradicted what this arbiter sees
	quietUntil time.Time       // no began event before
}

// New returns the state of an arbiter that has just started. Its proposals are signed with the name by.
func New(by string, r Rules) *State {
	s := &State{by: by, rules: r, keys: map[events.TroubleKey]*keyState{}, nodes: map[string]*node{}, disks: map[string]*disk{}}
	s.crashes = map[string]*crashes{}
	s.checks.blind, s.checks.presumed = map[events.Check]*blindCheck{}, map[events.Check]bool{}
	for _, kind := range []events.TroubleKind{
		events.TroubleBlind, events.TroubleMajority, events.TroubleReach, events.TroubleCertificate, events.TroubleLink, events.TroubleCopy,
		events.TroubleSender, events.TroubleUpgrade, events.TroubleOffline,
	} {
		s.keyState(events.TroubleKey{Kind: kind})
	}
	return s
}

// Correct sets how the times in events follow from now.
func Correct(s *State, c moment.Correction) { s.clock = c }

func (s *State) keyState(k events.TroubleKey) *keyState {
	m := s.keys[k]
	if m == nil {
		m = &keyState{key: k}
		s.keys[k] = m
	}
	return m
}

// open returns the trouble that is open according to the log, nil if none is.
func (m *keyState) open() *events.Trouble {
	if m.last == nil || m.last.Event == events.Ended {
		return nil
	}
	return m.last
}

// Apply handles one input and returns the decisions. now must never go backwards. The caller must not change afterwards what
// in points to.
func Apply(s *State, in Input, now time.Time) []Decision {
	if s.graceFrom.IsZero() {
		s.graceFrom, s.majority.changed = now, now
	}
	switch in := in.(type) {
	case Blind:
		s.checks.add(in.Check, in.Code, now)
	case NotBlind:
		s.checks.drop(in.Check, now)
	case Covered:
		s.checks.cover(in.Is, now)
		s.excuseAbstentions(now)
	case Configured:
		s.checks.configured(in.Checks, now)
	case Mistakes:
		s.checks.setMistakes(in.All, s.rules.Goodbye, now)
	case NodePresent:
		s.present(in.Node, now)
		s.nodes[in.Node].prober = true
		s.setOffline(in, now)
	case Members:
		s.members(in, now)
	case Expected:
		s.expected(in, now)
	case NodeGone:
		s.nodeDown(in.Node, in.Goodbye, now)
	case Majority:
		s.setMajority(in, now)
	case Unreached:
		s.setUnreached(in, now)
	case Uncertified:
		s.certificates.set(in.Problems, now)
	case RefusedSenders:
		s.senders.set(in.Problems, now)
	case Answered:
		s.setCrashes(in, now)
		s.tooOld.set(whoIsTooOld(in.All), now)
	case Remembered:
		s.remember(in.Trouble, now)
	case Committed:
		s.committed(in.Trouble, in.Seq, now)
	case ProposalFailed:
		s.failed(in, now)
	case Tick:
	}
	s.act(now)
	out := s.out
	s.out = nil
	return out
}

// Next returns when the state needs a Tick; false if it needs none.
func Next(s *State) (time.Time, bool) {
	var next time.Time
	sooner := func(at time.Time, ok bool) {
		if ok && (next.IsZero() || at.Before(next)) {
			next = at
		}
	}
	sooner(s.majorityDue())
	for _, m := range s.keys {
		at, _, ok := s.due(m)
		sooner(at, ok)
	}
	return next, !next.IsZero()
}

// Open returns the troubles that are open according to the log, sorted by kind, then node.
func Open(s *State) []events.Trouble {
	var open []events.Trouble
	for _, m := range s.sorted() {
		if t := m.open(); t != nil {
			open = append(open, *t)
		}
	}
	return open
}

// act makes all decisions that are due.
func (s *State) act(now time.Time) {
	if at, ok := s.majorityDue(); ok && !at.After(now) {
		s.publishMajority(now)
	}
	for _, m := range s.sorted() {
		if at, event, ok := s.due(m); ok && !at.After(now) {
			s.propose(m, s.event(m, event, now))
		}
	}
}

// due returns the next event of a key, and when to propose it.
func (s *State) due(m *keyState) (at time.Time, event events.TroubleEvent, ok bool) {
	if m.writing != nil || !s.majority.there {
		return at, event, false
	}
	switch m.key.Kind {
	case events.TroubleBlind:
		at, event, ok = s.dueBlind(m)
	case events.TroubleNode:
		at, event, ok = s.dueNode(m)
	case events.TroubleMajority:
		at, event, ok = s.dueMajority(m)
	case events.TroubleDisk:
		at, event, ok = s.dueDisk(m)
	case events.TroubleCrashes:
		at, event, ok = s.dueCrashes(m)
	case events.TroubleReach:
		at, event, ok = s.dueReach(m)
	case events.TroubleCertificate:
		at, event, ok = s.dueReported(m, s.certificates, s.rules.Again, s.rules.Again) // A further attempt may succeed.
	case events.TroubleSender:
		at, event, ok = s.dueReported(m, s.senders, 0, time.Minute) // A node may miss one question.
	case events.TroubleLink:
		at, event, ok = s.dueCondition(m, s.cut, s.rules.Node, s.rules.Back)
	case events.TroubleUpgrade: // A node may miss one question.
		at, event, ok = s.dueCondition(m, s.tooOld, s.rules.Node, time.Minute)
	case events.TroubleOffline:
		at, event, ok = s.dueCondition(m, s.offline, s.rules.Node, onlineAfter)
	case events.TroubleCopy: // After an election, the new leader needs a while to notice such a copy.
		at, event, ok = s.dueCondition(m, s.behind, s.rules.Copy, s.rules.Node)
	}
	if event == events.Began {
		at = moment.Later(at, m.quietUntil)
	}
	return moment.Later(at, m.retry), event, ok
}

func (s *State) propose(m *keyState, t *events.Trouble) {
	m.tries++
	m.writing = t
	s.out = append(s.out, Decision{Kind: Propose, Trouble: t, Last: m.seq, Try: m.tries})
}

// event returns the next event of a key.
func (s *State) event(m *keyState, event events.TroubleEvent, now time.Time) *events.Trouble {
	if m.key.Kind == events.TroubleMajority && event == events.Began {
		return s.majority.published // As it was published.
	}
	dated := s.clock.Of(now)
	t := &events.Trouble{
		Trouble: events.TroubleID(m.key, dated), Step: 1, TroubleKey: m.key, Event: event,
		Time: dated, Began: dated, By: s.by, Code: string(troublecode.Plain),
	}
	if o := m.open(); o != nil {
		t.Trouble, t.Step, t.Began = o.Trouble, o.Step+1, o.Began
	}
	switch m.key.Kind {
	case events.TroubleBlind:
		s.describeBlind(t)
	case events.TroubleNode:
		s.describeNode(t)
	case events.TroubleDisk:
		s.describeDisk(t)
	case events.TroubleCrashes:
		s.describeCrashes(t)
	case events.TroubleReach:
		s.describeReach(t, m.open())
	case events.TroubleCertificate:
		s.certificates.describe(t, "no certificate fails any more")
	case events.TroubleSender:
		s.senders.describe(t, "no node reports a former key any more")
	case events.TroubleLink:
		s.describeCondition(t, s.cut, "all nodes that are up reach each other")
	case events.TroubleCopy:
		s.describeCondition(t, s.behind, "no replica is behind on a node that is up and can store")
	case events.TroubleUpgrade:
		s.describeCondition(t, s.tooOld, "no node that is up is too old")
	case events.TroubleOffline:
		s.describeCondition(t, s.offline, "no running node is offline any more")
	case events.TroubleMajority:
		describeMajority(t, m.open())
	}
	t.ID = events.TroubleEventID(t.Trouble, t.Step)
	t.Reason = events.CleanText(t.Reason, events.MaxReason)
	return t
}

// failed drops the proposal, because it may no longer be true at the next attempt.
func (s *State) failed(in ProposalFailed, now time.Time) {
	m := s.keys[in.Key]
	if m == nil || m.writing == nil || m.writing.ID != in.ID {
		return
	}
	m.writing, m.retry = nil, now.Add(s.rules.Retry)
	if in.Forgotten {
		m.last, m.seq = nil, 0
	}
}

// committed follows an event of the log.
func (s *State) committed(t *events.Trouble, seq uint64, now time.Time) {
	m := s.keyState(t.TroubleKey)
	if seq <= m.seq {
		return
	}
	m.seq = seq
	if t.Event == "" || m.last != nil && m.last.ID == t.ID {
		return // The latest event is of a newer version. This is still the last one that this version can read.
	}
	m.last, m.learned, m.writing, m.tries, m.retry = t, now, nil, 0, time.Time{}
	s.out = append(s.out, Decision{Kind: Adopted, Trouble: t})
	switch t.Kind {
	case events.TroubleBlind:
		s.setPresumed(t, now)
	case events.TroubleMajority:
		s.dropPublished(t, now)
	case events.TroubleNode:
		s.setForgotten(t)
	}
	s.avoidDisputes(m, now)
}

// maxDisputes bounds the wait to Again times 2 to the power of this: 5 days by default.
const maxDisputes = 10

// avoidDisputes keeps this arbiter from beginning a trouble at once again that another one has just ended.
func (s *State) avoidDisputes(m *keyState, now time.Time) {
	if m.last.Event != events.Ended {
		return
	}
	m.quietUntil = time.Time{}
	at, event, ok := s.due(m)
	switch {
	case !ok || event != events.Began:
		m.disputes = 0
		return
	case at.After(now):
		return
	}
	m.quietUntil = now.Add(s.rules.Again << m.disputes)
	m.disputes = min(m.disputes+1, maxDisputes)
}

func (s *State) sorted() []*keyState {
	all := make([]*keyState, 0, len(s.keys))
	for _, m := range s.keys {
		all = append(all, m)
	}
	slices.SortFunc(all, func(a, b *keyState) int {
		return cmp.Or(strings.Compare(string(a.key.Kind), string(b.key.Kind)), strings.Compare(a.key.Node, b.key.Node))
	})
	return all
}
