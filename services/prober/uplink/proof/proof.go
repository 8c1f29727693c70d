package proof

import (
	"net/netip"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	freshFor = time.Second            // how long before the end of a try its look may have begun
	spacing  = 250 * time.Millisecond // between two looks, at least

	// The times between the looks that no failure asks for.
	untilAnswered     = 10 * time.Minute
	whileOffline      = 2 * time.Second
	whileUnresolvable = 10 * time.Second
	// whileUnknown is for tries that abstain anyway, as all do whose names can't be looked up.
	whileUnknown = 10 * time.Second
)

// State is what a node knows about its uplink. It is not safe for concurrent use.
type State struct {
	parents func(host string) []events.Check
	own     []netip.Prefix
	peers   peers

	public      map[events.Check]bool   // whether its last address was public; missing: unknown
	names       map[events.Check]string // hosts to look up
	neededUntil time.Time               // a check that is outside, or may be, runs again before that
	neededFor   time.Duration           // how far that was away when it was set
	changes     int

	answered bool      // a resolver has once answered the canary
	sought   time.Time // when the latest look begins
	repeated time.Time // when the latest look began whose first canary was lost
	internet history
	resolver history
}

// New returns the state of a node that starts now. parents returns the checks behind which a host is; they form no circle.
func New(m Memory, parents func(host string) []events.Check, now time.Time) *State {
	s := &State{parents: parents, answered: m.Answered, public: map[events.Check]bool{}, names: map[events.Check]string{}}
	s.peers = peers{near: m.Near, knowFar: m.KnowsFar}
	for _, c := range m.Public {
		s.public[c] = true
	}
	if m.Offline {
		s.internet.failed = now
		s.neededUntil = now.Add(m.NeededFor)
		s.neededFor = m.NeededFor
	}
	return s
}

// Try is one call of a plugin.
type Try struct {
	events.Run
	Interval time.Duration // of the check; 0 if it is unknown
	Vote     events.Vote
	Probe    *events.Probe // nil if the plugin isn't an included one
	RunBegan time.Time     // when the first try of its run began
	Began    time.Time
	Ended    time.Time
}

// Verdict says whether a try counts.
type Verdict int

// The verdicts.
const (
	Counts       Verdict = iota
	Unproven             // ask again when a look has ended
	Offline              // the node abstains, because it didn't reach the Internet
	Unresolvable         // the node abstains, because its resolver failed for all names
)

// Look is an attempt to reach the Internet. Pass its results to Answered and to Reached.
type Look struct {
	Begins time.Time // zero: no look is needed
	Peers  []Peer
}

// Judge decides about a try that has ended.
func (s *State) Judge(t Try, now time.Time) (Verdict, Look) {
	hasReply := t.Vote == events.Up || t.Probe != nil && !isSilence(t.Probe)
	if hasReply || !s.answered || !s.IsOutside(t.Check) {
		return Counts, Look{}
	}
	if s.internet.failedSince(t.RunBegan) {
		return Offline, Look{}
	}
	if t.Vote == events.None {
		return Counts, s.seek(now.Add(-whileUnknown), now)
	}
	needsResolver := t.Probe == nil && t.Plugin != events.BeatPlugin && s.public[t.Check]
	fresh := moment.Later(t.Began, t.Ended.Add(-freshFor))
	switch {
	case s.internet.proved.Before(fresh):
		return Unproven, s.seek(fresh, now)
	case needsResolver && s.resolver.failedSince(t.RunBegan):
		return Unresolvable, Look{}
	case needsResolver && s.resolver.proved.Before(fresh):
		return Unproven, s.seek(fresh, now)
	case needsResolver && !s.repeated.Before(fresh): // The uplink may have come back between the two canaries, and such a plugin has no retry.
		return Unresolvable, Look{}
	}
	return Counts, Look{}
}

// Hangs returns the look for a try that has used half of its timeout. The uplink may be back when that try ends.
func (s *State) Hangs(now time.Time) Look {
	if !s.answered {
		return Look{}
	}
	return s.seek(now.Add(-freshFor), now)
}

// Tick returns the look that is due although no try has asked for it. Call it every second.
func (s *State) Tick(now time.Time) Look {
	switch {
	case now.After(s.neededUntil):
		s.forgetFailures()
	case !s.answered:
		return s.seek(now.Add(-untilAnswered), now)
	case s.internet.isLost():
		return s.seek(now.Add(-whileOffline), now)
	case s.resolver.isLost():
		return s.seek(now.Add(-whileUnresolvable), now)
	}
	return Look{}
}

// forgetFailures is for a node that has no check outside any more. It makes no further looks, so a failure would never end.
func (s *State) forgetFailures() {
	if s.internet.isLost() || s.resolver.isLost() {
		s.internet = history{}
		s.resolver = history{}
		s.sought = time.Time{}
		s.changes++
	}
}

// seek returns a new look, unless one has begun since some time, or is about to.
func (s *State) seek(since, now time.Time) Look {
	if !s.sought.Before(since) {
		return Look{}
	}
	s.sought = moment.Later(now, s.sought.Add(spacing))
	if !s.answered {
		return Look{Begins: s.sought}
	}
	return Look{Begins: s.sought, Peers: s.peers.toTry()}
}

// Reached records whether a look that began at some time has reached the Internet.
func (s *State) Reached(began time.Time, reached bool) {
	wasLost := s.internet.isLost()
	if s.answered {
		s.internet.add(began, reached)
	}
	if wasLost != s.internet.isLost() {
		s.changes++
	}
}

// Answer says whether a resolver has answered the canary of a look.
type Answer int

// The answers.
const (
	NoAnswer Answer = iota
	AtOnce
	WhenRepeated
)

// Answered records what has become of the canary of a look.
func (s *State) Answered(began time.Time, a Answer) {
	if a == WhenRepeated {
		s.repeated = moment.Later(s.repeated, began)
	}
	answered := a != NoAnswer
	if answered && !s.answered {
		s.answered = true
		s.changes++
	}
	if s.answered {
		s.resolver.add(began, answered)
	}
}

// IsOffline reports whether the latest look has failed.
func (s *State) IsOffline() bool { return s.internet.isLost() }

// history has the times at which looks began. They overlap, and may end in any order.
type history struct {
	proved time.Time // the latest one that worked
	failed time.Time // the latest one that didn't
	back   time.Time // the first one that worked after that
}

func (h *history) add(began time.Time, works bool) {
	if !works {
		h.failed = moment.Later(h.failed, began)
		return
	}
	if h.isLost() {
		h.back = began
	}
	h.proved = moment.Later(h.proved, began)
}

func (h *history) isLost() bool { return h.failed.After(h.proved) }

// failedSince reports whether it was lost at any moment since some time.
func (h *history) failedSince(t time.Time) bool {
	return h.isLost() || !h.failed.Before(t) || h.back.After(t)
}
