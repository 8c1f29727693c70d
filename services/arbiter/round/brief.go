package round

import (
	"iter"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Brief is a short View for callers that need it each second.
type Brief struct {
	Looked bool // a node has voted UP or DOWN, and not only waits for the first beat of a job
	Open   bool // its outage is committed
	Blind  bool
	Opened time.Time // when that outage began
}

// Briefs returns the configured checks, in no particular order.
func Briefs(s *State) iter.Seq2[events.Check, Brief] {
	return func(yield func(events.Check, Brief) bool) {
		for name, c := range s.checks {
			if c.def != nil && !yield(name, c.brief()) {
				return
			}
		}
	}
}

func (c *check) brief() Brief {
	voted := slices.ContainsFunc(c.results, func(w *lastResult) bool { return w.vote != "" && !w.awaitsBeat })
	b := Brief{Looked: voted, Open: c.outage != nil, Blind: c.blind}
	if b.Open {
		b.Opened = c.outage.Opened
	}
	return b
}

// maxChanged is how many checks Changed lists.
const maxChanged = 1000

// Changed returns the configured checks whose Brief may have changed since its last call. Most inputs change none:
// they say again that a check is up. all means that any check may have changed.
func Changed(s *State) (some map[events.Check]Brief, all bool) {
	for _, name := range s.changed {
		if c := s.checks[name]; c != nil && c.def != nil && !s.allChanged {
			if some == nil {
				some = map[events.Check]Brief{}
			}
			some[name] = c.brief()
		}
	}
	all = s.allChanged
	s.changed, s.allChanged = s.changed[:0], false
	return some, all
}

func (s *State) change(c *check) {
	if len(s.changed) == maxChanged {
		s.allChanged = true
	} else {
		s.changed = append(s.changed, c.Check)
	}
}

// UnusualChanges returns a higher number after each input that may have made a check unusual.
func UnusualChanges(s *State) uint64 { return s.odd }

// noteResult notes the next result of a node.
func (s *State) noteResult(w *lastResult, r *events.Result) {
	if r.Status != events.OK || w.status != events.OK && w.status != "" {
		s.odd++
	}
}
