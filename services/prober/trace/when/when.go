// Package when decides when a node traces the path to a host, and remembers the usual paths. It is pure.
//
// Guarantees:
//
//   - A trace goes only to the address and port that this node's own plugin last reported for the check as it is defined now.
//   - A check that stays unreached, or for which arbiters keep asking, is traced at growing intervals.
//   - At most four traces run at once, and after a burst one starts each second. Checks with the same target share a trace.
//   - A router of the usual path is reported as silent only if a trace that ran alone has missed it, too.
//   - While nothing fails, nothing waits: only a result starts the trace of a usual path.
package when

import (
	"hash/fnv"
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	firstPause = 20 * time.Second // between two traces for a check; each pause is three times as long as the last
	maxPause   = time.Hour
	alivePause = 3 * time.Minute // at most, while the host answers the trace: nothing else may show that it is still up
	calmAfter  = 5 * time.Minute // without a request from an arbiter, after which the next one is about a new fault

	maxChecks   = 1 << 16
	forgetAfter = 49 * time.Hour // without a result that has an address
	sweepEvery  = time.Hour
)

// Target is where a trace goes.
type Target struct {
	Address    netip.Addr
	Port       uint16 // of TCP; 0: the trace uses pings
	Restricted bool   // the check is an editor's
}

// State is what a node knows. The zero value is ready.
type State struct {
	checks map[events.Check]*check
	paths  map[pathKey]*path
	queue
	swept, usualPaid time.Time
}

type check struct {
	target    Target // zero: none is known
	run       uint64 // the fingerprint of the run that reported it
	roundTrip time.Duration
	seen      time.Time

	traced, asked time.Time
	pause         time.Duration // after traced
	unreached     bool
	owed          bool // an arbiter has asked, and the target is not known yet
	covered       bool // the latest trace is under way or didn't reach the host, and no run has reached it since
	waited        bool // it has left the usual path to the address's other checks once
}

// Result takes what a run of a check measured. The probe may be nil.
func (s *State) Result(run events.Run, p *events.Probe, now time.Time) Step {
	s.sweep(now)
	target, traceable := targetOf(run, p)
	if !traceable {
		// If the run went where no trace may go, the check's old target is wrong. If it went nowhere, that target stays.
		wentSomewhere := p != nil && (p.Elsewhere || p.Address.IsValid())
		if wentSomewhere {
			delete(s.checks, run.Check)
		}
		return Step{}
	}
	c := s.check(run, now)
	if c == nil {
		return Step{}
	}
	recovered := c.record(target, p, now)
	s.contradict(c.target, c.unreached)
	usualDue := s.notePath(c, recovered, now)
	arbiterWaits := c.owed && now.Sub(c.asked) < calmAfter
	c.owed = false
	switch {
	case c.unreached || arbiterWaits:
		s.want(run.Check, c, now)
	case usualDue:
		s.startUsual(c, now)
	}
	return s.Tick(now)
}

// record stores what a run has found at a target. It reports whether the run has reached a host that the previous run didn't reach.
func (c *check) record(target Target, p *events.Probe, now time.Time) (recovered bool) {
	wasUnreached := c.unreached
	isUnreached := p.Unreached()

	// If none of a host's addresses answers, the first may have been dead for months. So the one that worked last stays the target.
	isOldTarget := func(a events.Attempt) bool { return a.Address.Unmap() == c.target.Address }
	if isUnreached && slices.ContainsFunc(p.Others, isOldTarget) {
		target.Address = c.target.Address
	}

	// If an arbiter has asked before the node's own run failed, the latest trace may show this fault already.
	stillCovered := c.covered && isUnreached && target == c.target
	newFault := isUnreached && !wasUnreached && !stillCovered
	recovered = wasUnreached && !isUnreached
	if newFault || recovered {
		c.pause = 0
	}
	if !isUnreached {
		c.roundTrip = p.Connect.Duration()
	}
	c.target = target
	c.unreached = isUnreached
	c.covered = stillCovered
	c.seen = now
	return recovered
}

// Ask takes an arbiter's request for a trace. If the node knows no address of the check yet, it traces after the next result.
func (s *State) Ask(run events.Run, now time.Time) Step {
	c := s.check(run, now)
	if c == nil {
		return Step{}
	}
	if now.Sub(c.asked) >= calmAfter {
		c.pause = min(c.pause, firstPause)
	}
	c.asked = now
	c.owed = !c.target.Address.IsValid()
	if !c.owed {
		s.want(run.Check, c, now)
	}
	return s.Tick(now)
}

// check returns what is known about a check as the run defines it; nil if there is no room.
func (s *State) check(run events.Run, now time.Time) *check {
	c, id := s.checks[run.Check], fingerprint(run)
	if c == nil && len(s.checks) >= maxChecks {
		return nil
	}
	if c == nil || c.run != id {
		if s.checks == nil {
			s.checks, s.paths = map[events.Check]*check{}, map[pathKey]*path{}
		}
		c = &check{run: id, seen: now}
		s.checks[run.Check] = c
	}
	return c
}

// want requests a trace for a check, unless its pause lasts.
func (s *State) want(name events.Check, c *check, now time.Time) {
	if now.Sub(c.traced) < c.pause {
		return
	}
	repeats := c.pause > 0
	c.traced, c.pause, c.covered = now, min(max(3*c.pause, firstPause), maxPause), true
	s.request(name, s.newJob(c), repeats, now)
}

func (s *State) sweep(now time.Time) {
	if now.Sub(s.swept) < sweepEvery {
		return
	}
	s.swept = now
	maps.DeleteFunc(s.checks, func(_ events.Check, c *check) bool { return now.Sub(c.seen) > forgetAfter })
	maps.DeleteFunc(s.paths, func(_ pathKey, p *path) bool { return now.Sub(p.seen) > forgetAfter })
}

// targetOf returns where a trace for a run may go. A UDP server ignores packets that are no request, so pings find the path to it.
func targetOf(run events.Run, p *events.Probe) (Target, bool) {
	if p == nil || p.Elsewhere {
		return Target{}, false
	}
	inner, _ := run.Unwrap()
	t := Target{Address: p.Address.Unmap(), Restricted: inner.Plugin == events.RestrictedPlugin}
	if p.Transport == "" {
		t.Port = p.Port
	}
	return t, t.Address.IsGlobalUnicast() && t.Address.Zone() == ""
}

func fingerprint(run events.Run) uint64 {
	h := fnv.New64a()
	_, _ = h.Write([]byte(run.Plugin)) // A hash never fails.
	for _, arg := range run.Args {
		_, _ = h.Write([]byte{0})
		_, _ = h.Write([]byte(arg))
	}
	return h.Sum64()
}
