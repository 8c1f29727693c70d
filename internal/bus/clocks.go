package bus

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// clockSlack is by how much the clocks of two members may differ.
const clockSlack = moment.Slack

// A Clock is this node's clock, corrected by those of the other members if they agree that it is wrong. If the machine's clock is earlier than
// when the member last ran, and no other member knows better, a Clock goes on from that time. Without either, and if it is nil, it is the
// machine's clock. It is safe for concurrent use.
//
// A doubt ends when the clock is set, when the other members or the kernel confirm it, or after an hour. Only a clock before 2020 is never
// believed.
type Clock struct {
	changing sync.Mutex
	judge    atomic.Pointer[clockJudge] // nil: no member judges it
}

var processStart = time.Now()

func readClocks() clockReading {
	now := time.Now()
	return clockReading{now.Round(0), now.Sub(processStart)}
}

// current returns the judgement at this moment, so a clock that was set is noticed at once.
func (c *Clock) current() clockJudge {
	if c == nil {
		return clockJudge{}
	}
	if j := c.judge.Load(); j != nil {
		return j.at(readClocks())
	}
	return clockJudge{}
}

func (c *Clock) change(f func(*clockJudge)) clockJudge {
	c.changing.Lock()
	defer c.changing.Unlock()
	j := c.current()
	f(&j)
	c.judge.Store(&j)
	return j
}

// Ahead returns by how much the machine's clock is ahead of the best time that is known; negative if it is behind, 0 unless it is wrong.
func (c *Clock) Ahead() time.Duration {
	j := c.current()
	return j.ahead()
}

// Unsettled reports whether the clock may be far off, and the other members have not said yet what time it is. That usually lasts a second or
// two after they are connected. Whatever publishes a time should wait if it can. It is always false on a single node.
func (c *Clock) Unsettled() bool {
	j := c.current()
	return j.unsettled()
}

// Confirmed reports whether Now is certain enough to store what is final, such as the figures of a month. It isn't while the time is an estimate, or after a leap that nothing has
// confirmed: a single node can't tell a year without power from a clock that is a year ahead.
func (c *Clock) Confirmed() bool {
	j := c.current()
	return j.confirmed()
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
		others++
		if r.offset.Abs() > clockSlack {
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
	distance := events.Span(offset.Abs().Round(time.Second))
	return new(problem.New(problem.ClockDiffers, events.Problem{
		Cause: problem.Facts(distance, side, names),
		Text: fmt.Sprintf("this node's clock is %s %s %s, so silences, maintenance and escalations can apply at the wrong time",
			distance, side, strings.Join(names, ", ")),
		Remedy: "synchronise the clocks of all nodes with NTP; timedatectl shows whether a clock is synchronised",
	})), true
}
