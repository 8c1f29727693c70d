package bus

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// This file decides what a member believes about its clock. It reads no clock itself.

const (
	// clockLeap is how much later than expected a clock may be without a second opinion. An ordinary restart takes less.
	clockLeap = time.Minute
	// clockPatience is how long a doubt lasts if nothing settles it. NTP would have set a wrong clock by then.
	clockPatience = time.Hour
	// setBackShown is how long a clock is named that has probably been set right.
	setBackShown = 5 * time.Minute
	// clockDispute is from which difference on two members don't store what is final, such as the figures of an hour or a month.
	clockDispute = time.Hour
	// disputePatience is for how long the member with the earlier clock doesn't: what is over by that clock is over by both.
	disputePatience = 12 * time.Hour
)

// A clockReading is what the machine's two clocks show at one moment.
type clockReading struct {
	wall time.Time     // anybody may set it
	up   time.Duration // only runs on
}

// A clockDoubt is what a member's own past says against its clock.
type clockDoubt int

const (
	noDoubt      clockDoubt = iota
	clockLeapt              // It is much later than expected: the node was off, or the clock is ahead.
	clockSetBack            // It is earlier than expected, but only by a leap that nothing had confirmed. It is probably right now.
	clockBehind             // It is earlier than a time that has certainly been reached.
)

// A clockJudge has all that a member knows about its clock at one reading.
type clockJudge struct {
	clockReading
	clustered bool

	doubt   clockDoubt
	since   time.Duration // up, when the doubt began
	behind  time.Duration // with clockBehind and clockSetBack: by how much the clock is earlier than expected
	reached time.Time     // with clockLeapt and clockSetBack: the time before the leap; zero: unknown

	compared     bool          // another member has reported its time since the clock was last set
	agreed       bool          // most members agree on the time
	disputed     bool          // they don't, and one of them differs by more than clockDispute
	disputeBegan time.Duration // up, when that began
	later        bool          // in that dispute, this clock is ahead of another one
	outvoted     time.Duration // by how much the clock is ahead of that of most members
}

// judgeAtStart compares the clock with the time at which the member last ran, and with the time before a leap that wasn't confirmed by
// then. Each may be zero.
func judgeAtStart(now clockReading, lastRan, beforeLeap time.Time, clustered bool) clockJudge {
	j := clockJudge{clockReading: now, clustered: clustered}
	expected, reached := moment.Later(lastRan, beforeLeap), cmp.Or(beforeLeap, lastRan)
	switch {
	case isEarlier(now.wall, moment.Later(reached, moment.Earliest)):
		j.begin(clockBehind)
		j.behind = moment.Later(expected, moment.Earliest).Sub(now.wall)
	case isEarlier(now.wall, expected.Add(-clockLeap)):
		j.begin(clockSetBack)
		j.behind, j.reached = expected.Sub(now.wall), reached
	case reached.IsZero() && !clustered: // Nobody can know better, and there is nothing to lose.
	case !beforeLeap.IsZero() || now.wall.After(expected.Add(clockLeap)):
		j.begin(clockLeapt)
		j.reached = reached
	}
	return j
}

func isEarlier(clock, than time.Time) bool { return clock.Before(than.Add(-clockSlack)) }

func (j *clockJudge) begin(d clockDoubt) {
	j.doubt, j.since, j.behind, j.reached = d, j.up, 0, time.Time{}
}

// at returns the judgement at a later reading.
func (j clockJudge) at(now clockReading) clockJudge {
	expected := j.wall.Add(now.up - j.up)
	j.clockReading = now
	if step := now.wall.Sub(expected); step.Abs() > clockSlack {
		j.stepped(expected, step)
	} else if j.outvoted != 0 {
		j.outvoted += step
	}
	patience := clockPatience
	if j.doubt == clockSetBack {
		patience = setBackShown
	}
	if j.up-j.since >= patience {
		j.believe()
	}
	return j
}

// stepped follows a clock that somebody has set while the member runs. Whoever sets it back is believed: that is how a fast clock is corrected.
func (j *clockJudge) stepped(expected time.Time, step time.Duration) {
	j.compared, j.agreed = false, false
	if j.outvoted != 0 {
		j.outvoted += step
	}
	if j.doubt == clockBehind {
		expected = expected.Add(j.behind)
	}
	stillBehind := j.doubt == clockBehind && isEarlier(j.wall, expected)
	switch {
	case stillBehind:
		j.behind = expected.Sub(j.wall)
	case j.wall.Before(moment.Earliest):
		j.begin(clockBehind)
		j.behind = expected.Sub(j.wall)
	case j.wall.After(expected.Add(clockLeap)):
		reached := cmp.Or(j.reached, expected)
		j.begin(clockLeapt)
		j.reached = reached
	case j.doubt != clockLeapt || j.wall.Before(j.reached):
		j.begin(noDoubt)
	}
}

// believe ends the doubt, unless the clock can't be right.
func (j *clockJudge) believe() {
	if !j.wall.Before(moment.Earliest) {
		j.begin(noDoubt)
	}
}

// hear takes in the reports of the members that have answered, including the one called me.
func (j *clockJudge) hear(me string, members int, reports []memberReport) {
	witnesses := withCredibleClocks(me, reports)
	agreeing, near, far := 0, 0, false
	for _, r := range witnesses {
		far = far || r.offset.Abs() > clockDispute
		if r.offset.Abs() <= clockLeap {
			near++
		}
		if r.offset.Abs() <= clockSlack {
			agreeing++
		}
	}
	j.compared = j.compared || len(reports) > 1
	if j.doubt == clockBehind {
		j.learn(witnesses, agreeing > 0)
	}
	if j.doubt != clockBehind {
		agreeing++ // this member
		near++
	}
	switch ahead := outvoted(members, witnesses); {
	case ahead != 0:
		j.outvoted, j.agreed, j.disputed = ahead, true, false
	case agreeing > members/2:
		j.outvoted, j.agreed, j.disputed = 0, true, false
		if j.doubt == clockSetBack {
			j.believe()
		}
	case near > members/2: // Without NTP they differ by seconds. That is reported, but shows that the leap was right.
		j.agreed, j.disputed = true, false
	case len(witnesses) > 0: // One late answer doesn't end a correction.
		if !j.disputed {
			j.disputeBegan = j.up
		}
		j.disputed = far && j.outvoted == 0
		j.later = slices.ContainsFunc(witnesses, func(r memberReport) bool { return r.offset > clockDispute })
	}
}

// learn is for a clock that is behind. Any other member that has no such doubt knows the time better, also without a majority.
func (j *clockJudge) learn(witnesses []memberReport, oneAgrees bool) {
	switch {
	case oneAgrees:
		j.believe()
	case len(witnesses) > 0 && witnesses[0].offset < 0:
		j.behind = -witnesses[0].offset
	}
}

// withCredibleClocks returns the reports of the other members, without those whose clocks are known to be behind. After a power cut,
// most members may agree that it is 1970.
func withCredibleClocks(me string, reports []memberReport) (credible []memberReport) {
	for _, r := range reports {
		if r.Name != me && !r.ClockBehind && !r.Now.Before(moment.Earliest) {
			credible = append(credible, r)
		}
	}
	return credible
}

// ahead returns by how much the clock is ahead of the best time that is known.
func (j *clockJudge) ahead() time.Duration {
	switch {
	case j.outvoted.Abs() > clockSlack:
		return j.outvoted
	case j.doubt == clockBehind:
		return -j.behind
	default:
		return 0
	}
}

// unsettled reports whether the other members may soon correct the time.
func (j *clockJudge) unsettled() bool {
	return j.clustered && (j.doubt == clockLeapt && !j.agreed || j.doubt == clockBehind && !j.compared)
}

// confirmed reports whether nothing speaks against the best time that is known.
func (j *clockJudge) confirmed() bool {
	waitsForDispute := j.disputed && (j.later || j.up-j.disputeBegan < disputePatience)
	return j.agreed || j.doubt == noDoubt && !waitsForDispute
}

// sure reports whether another machine may go by the best time that is known.
func (j *clockJudge) sure() bool { return j.confirmed() && !j.disputed }

// problem returns what the member's own past says against its clock; nil if that is nothing, or only a leap.
func (j *clockJudge) problem() *events.Problem {
	remedy := "synchronise the clock with NTP; timedatectl shows whether it is synchronised"
	shows, earlier := j.wall.UTC().Format(time.DateOnly), events.Span(j.behind.Round(time.Second))
	switch j.doubt {
	case clockBehind:
		if !j.wall.Before(moment.Earliest) {
			remedy += ". If the clock is right, and was ahead before, restart dmonitor"
		}
		return new(problem.New(problem.ClockBehind, events.Problem{
			Cause: problem.Facts(shows, earlier), Remedy: remedy,
			Text: fmt.Sprintf("this node's clock shows %s, and is at least %s behind, so the times of outages are estimates, and silences, "+
				"maintenance and escalations can apply at the wrong time", shows, earlier),
		}))
	case clockSetBack:
		return new(problem.New(problem.ClockSetBack, events.Problem{
			Cause: problem.Facts(shows, earlier), Remedy: remedy + ". If the clock is right, this message goes away within " + events.Span(setBackShown),
			Text: fmt.Sprintf("this node's clock shows %s, which is %s earlier than when dmonitor last ran here; either it is behind now, "+
				"or it was ahead then", shows, earlier),
		}))
	default:
		return nil
	}
}
