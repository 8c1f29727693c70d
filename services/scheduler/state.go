package scheduler

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/scheduler/plan"
)

// mostEdits bounds the edited checks that a node remembers. Only the leader takes them.
const mostEdits = 1000

// state holds the current plan and what it is made of. A change replaces the plan at once, not when jobs are published: a
// new plan takes some milliseconds for thousands of checks, by which jobs would be late.
type state struct {
	mu      sync.Mutex // guards what follows
	checks  []events.Definition
	known   bool                // checks come from the merged configuration
	local   []events.Definition // the checks in this node's directory
	alone   bool                // use local as long as known is false
	edited  []events.Check      // since takeEdited was called
	present plan.Present

	now atomic.Pointer[version]
}

// version is a plan, and a channel that reports a newer one.
type version struct {
	*plan.Plan
	replaced chan struct{} // closed when a newer plan replaces this one
}

func newState() *state {
	s := &state{}
	s.now.Store(&version{plan.New(nil, nil), make(chan struct{})})
	return s
}

func (s *state) plan() *version { return s.now.Load() }

func (s *state) setChecks(checks []events.Definition) {
	s.change(func() bool {
		if s.known { // A start is no edit.
			s.edited = append(s.edited, plan.Edited(s.checks, checks)...)
			s.edited = s.edited[max(0, len(s.edited)-mostEdits):]
		}
		s.checks, s.known, s.local = checks, true, nil
		return true
	})
}

// takeEdited returns the plan, and the checks that were edited since the last call.
func (s *state) takeEdited() (*version, []events.Check) {
	s.mu.Lock()
	defer s.mu.Unlock()
	edited := s.edited
	s.edited = nil
	return s.plan(), edited
}

// needsLocal reports whether the merged configuration isn't known yet.
func (s *state) needsLocal() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return !s.known
}

// setLocal stores the checks in this node's directory, unless the merged configuration has made them useless.
func (s *state) setLocal(checks []events.Definition) {
	s.change(func() bool {
		if s.known {
			return false
		}
		s.local = checks
		return s.applyLocal()
	})
}

// useLocal makes the plan use this node's own directory until the merged configuration is known. It returns false if that is
// known.
func (s *state) useLocal() bool {
	s.change(func() bool { s.alone = true; return s.applyLocal() })
	s.mu.Lock()
	defer s.mu.Unlock()
	return !s.known
}

// applyLocal puts the local checks in force if they are needed, and reports whether it did. The caller holds the lock.
func (s *state) applyLocal() bool {
	if s.known || !s.alone {
		return false
	}
	s.checks = s.local
	return true
}

func (s *state) handlePresence(p events.Presence, now time.Time) {
	s.change(func() bool { return s.present.Record(p, now) })
}

func (s *state) removeSilent(now time.Time) {
	s.change(func() bool { return s.present.Sweep(now) })
}

// nodes returns the nodes that are up.
func (s *state) nodes() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.present.Nodes()
}

// change calls do under the lock and makes a new plan if do reports a change.
func (s *state) change(do func() bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !do() {
		return
	}
	old := s.now.Swap(&version{plan.New(s.checks, s.present.Up()), make(chan struct{})})
	close(old.replaced)
}
