package bus

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// clockSlack is by how much the clocks of two members may differ.
const clockSlack = 3 * time.Second

// A Clock is this node's clock, corrected by those of the other members if they agree that it is wrong. Without that, and if it is nil, it
// is the machine's clock. It is safe for concurrent use.
type Clock struct{ last atomic.Pointer[clockError] }

// A clockError is by how much the machine's clock was ahead at some moment.
type clockError struct {
	ahead time.Duration
	at    time.Time
}

func (c *Clock) set(ahead time.Duration) {
	switch {
	case c == nil:
	case ahead == 0:
		c.last.Store(nil)
	default:
		c.last.Store(&clockError{ahead, time.Now()})
	}
}

// Ahead returns by how much the machine's clock is ahead of the others; negative if it is behind, 0 unless it is certainly wrong.
func (c *Clock) Ahead() time.Duration {
	if c == nil {
		return 0
	}
	e, now := c.last.Load(), time.Now()
	if e == nil {
		return 0
	}
	setSince := now.Round(0).Sub(e.at) - now.Sub(e.at) // by NTP, for example
	if ahead := e.ahead + setSince; ahead.Abs() > clockSlack {
		return ahead
	}
	return 0
}

// Now returns the corrected time. It jumps when the correction changes, so don't measure time-outs with it.
func (c *Clock) Now() time.Time { return time.Now().Add(-c.Ahead()) }

// outvoted returns by how much this member's clock is ahead of those of more than half of all members, if these agree with each other.
func outvoted(members int, reports []memberReport) time.Duration {
	for _, r := range reports {
		agree := 0
		for _, other := range reports {
			if other.offset.Abs() > clockSlack && (other.offset-r.offset).Abs() <= clockSlack {
				agree++
			}
		}
		if agree > members/2 && r.offset.Abs() > clockSlack {
			return r.offset
		}
	}
	return 0
}

// clockOffset returns by how much this member's clock is ahead of another one's at least; negative if it is behind. The other one read
// its clock between the question and the answer. So a slow line or a busy machine only makes the offset smaller.
func clockOffset(asked, theirs, answered time.Time) time.Duration {
	early, late := asked.Round(0).Sub(theirs), answered.Round(0).Sub(theirs)
	if early < 0 != (late < 0) {
		return 0
	}
	if early.Abs() < late.Abs() { // Not always early if both are positive: the clock may have been set in between.
		return early
	}
	return late
}

// clockProblem returns the problem of the member called me, if its clock differs from those of most others. Of two members, both have
// it: nobody knows which one is right. known is false if no other member has reported its time.
func clockProblem(me string, reports []memberReport) (p *events.Problem, known bool) {
	var names []string
	var offsets []time.Duration
	others := 0
	for _, r := range reports {
		if r.Name == me {
			continue
		}
		if others++; r.offset.Abs() > clockSlack {
			names, offsets = append(names, r.Name), append(offsets, r.offset)
		}
	}
	if len(names) <= others/2 {
		return nil, others > 0
	}
	slices.Sort(offsets)
	offset, side := offsets[len(offsets)/2], "ahead of"
	if offset < 0 {
		side = "behind"
	}
	return &events.Problem{
		Kind: "clock",
		Text: fmt.Sprintf("this node's clock is %s %s %s, so silences, maintenance and escalations can apply at the wrong time",
			events.Span(offset.Abs().Round(time.Second)), side, strings.Join(names, ", ")),
		Remedy: "synchronise the clocks of all nodes with NTP; timedatectl shows whether a clock is synchronised",
	}, true
}
