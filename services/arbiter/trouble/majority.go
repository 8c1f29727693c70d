package trouble

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Suppose a machine swaps, and its node runs only for a moment now and then. Its questions time out, although the others have a majority.
// So while it waits to publish an absence, it asks for a Tick every lookEvery. A longer gap than stoodStill doesn't count for the grace.
const (
	lookEvery  = 200 * time.Millisecond
	stoodStill = 500 * time.Millisecond
)

// majority is the state of the majority: whether decisions can be committed.
type majority struct {
	there     bool
	lone      bool
	why       string
	changed   time.Time       // when that last changed
	late      time.Duration   // how long before that it was lost
	paused    time.Duration   // how long this process has stood still since then
	looked    time.Time       // when the latest input came
	published *events.Trouble // the event that was published about its absence and is not in the log yet
	publishAt time.Time       // when to publish that again
	attempts  int
}

// setMajority stores whether there is a majority. After a short absence, such as an election, the graces don't start again:
// that time is too short for a false report about a node.
func (s *State) setMajority(in Majority, now time.Time) {
	m := &s.majority
	m.why = in.Why
	m.lone = in.Lone
	if m.there == in.There {
		return
	}
	if in.There && now.Sub(m.changed) >= s.rules.Back {
		s.graceFrom = now
	}
	m.there = in.There
	m.change(min(in.Late, s.rules.Majority/5), now)
}

// change begins to count anew.
func (m *majority) change(late time.Duration, now time.Time) {
	m.changed = now
	m.late = late
	m.paused = 0
}

// look notes that the process runs now, and for how long it has stood still.
func (m *majority) look(now time.Time) {
	if gap := now.Sub(m.looked); gap > stoodStill && !m.looked.IsZero() {
		m.paused += gap
	}
	m.looked = now
}

// lost returns since when there is no majority.
func (m *majority) lost() time.Time { return m.changed.Add(-m.late) }

// majorityDue returns when to publish that there is no majority.
func (s *State) majorityDue() (time.Time, bool) {
	m := &s.majority
	if m.there || m.changed.IsZero() || s.keys[events.TroubleKey{Kind: events.TroubleMajority}].open() != nil {
		return time.Time{}, false
	}
	if m.published != nil {
		return m.publishAt, true
	}
	return m.lost().Add(m.paused + s.rules.Majority), true
}

// majorityWake returns when the absence of a majority needs a Tick.
func (s *State) majorityWake() (time.Time, bool) {
	at, ok := s.majorityDue()
	if ok && s.majority.published == nil {
		at = moment.Sooner(at, s.majority.looked.Add(lookEvery))
	}
	return at, ok
}

// publishMajority publishes to the mailers that there is no majority. Each time only the reason changes, with the nodes that are
// down. The mailers wait for events.UncommittedAfter from Since, so Since is the beginning of the absence: otherwise the two waits
// would add up.
func (s *State) publishMajority(now time.Time) {
	m := &s.majority
	dated := s.clock.Of(now)
	t := events.Trouble{
		Trouble: events.TroubleID(events.TroubleKey{Kind: events.TroubleMajority}, dated), Step: 1,
		Kind: events.TroubleMajority, Event: events.Began, Time: dated, Began: s.clock.Of(m.lost()), By: s.by,
		Code: string(troublecode.Plain),
	}
	if m.lone {
		t.Code = string(troublecode.Lone)
	}
	t.ID = events.TroubleEventID(t.Trouble, t.Step)
	if m.published != nil {
		t = *m.published
	} else {
		m.attempts = 0
	}
	t.Reason = events.CleanText(s.whyAway(t.Began, dated), events.MaxReason)
	m.published, m.publishAt = &t, now.Add(s.rules.Publish)
	m.attempts++
	since := t.Began.Add(now.Sub(dated)) // by the machine's clock, as for outages
	s.out = append(s.out, Decision{Kind: Uncommitted, Trouble: &t, Try: m.attempts, Since: since})
}

// dueMajority writes a published absence of the majority to the log when it is over, and ends it.
func (s *State) dueMajority(m *keyState) (time.Time, events.TroubleEvent, bool) {
	at := s.majority.changed.Add(s.rules.Back)
	switch {
	case m.open() != nil:
		return at, events.Ended, true
	case s.majority.published != nil:
		return at, events.Began, true
	}
	return time.Time{}, "", false
}

// describeMajority words the end. It speaks of what the beginning spoke of, also if the node has got peers meanwhile.
func describeMajority(t, open *events.Trouble) {
	t.Reason = "there is a majority again, after " + lasted(t, t.Time)
	if troublecode.Code(open.Code) == troublecode.Lone {
		t.Code = open.Code
		t.Reason = "the disk stores again, after " + lasted(t, t.Time)
	}
}

// Published returns the event that was published about the missing majority and is not in the log yet, or nil. Don't change it.
func Published(s *State) *events.Trouble { return s.majority.published }

// remember continues with an event that was published before a restart. It waits as long as for a new absence before it publishes
// the event again, because there may be a majority.
func (s *State) remember(t *events.Trouble, now time.Time) {
	m := s.keys[events.TroubleKey{Kind: events.TroubleMajority}]
	if t.TroubleKey != m.key || t.Event != events.Began || s.majority.published != nil || m.open() != nil ||
		m.last != nil && s.sameTime(m.last, t) {
		return
	}
	s.majority.published, s.majority.publishAt, s.majority.attempts = t, now.Add(s.rules.Majority), 0
}

// sameTime reports whether an event of the log is about the same absence as the published one, or a later one. Clocks may differ
// by the grace.
func (s *State) sameTime(t, published *events.Trouble) bool {
	return t.Time.Add(s.rules.Majority).After(published.Began)
}

// dropPublished drops the published event if the log has it, or the one of another arbiter about the same time. A committed event
// proves that there was a majority. So an arbiter that hasn't noticed that yet starts to count the absence again, and doesn't
// begin at once what another one has just ended.
func (s *State) dropPublished(t *events.Trouble, now time.Time) {
	if t.Event == events.Ended && !s.majority.there && !s.majority.changed.IsZero() {
		s.majority.change(0, now)
	}
	if published := s.majority.published; published != nil && s.sameTime(t, published) {
		s.majority.published = nil
	}
}

// nodesDown returns the nodes that are down, sorted.
func (s *State) nodesDown() []string {
	var names []string
	for name, n := range s.nodes {
		if n.down && !n.hidden {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}
