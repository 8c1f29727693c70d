package bus

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
)

// machine has the clocks of a member. The true time is lastRan at its start.
type machine struct {
	clockJudge
	t *testing.T
}

var (
	lastRan  = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	in1970   = time.Unix(30, 0)
	nextYear = lastRan.Add(400 * 24 * time.Hour)
	lastWeek = lastRan.Add(-7 * 24 * time.Hour)
)

func boot(t *testing.T, wall, ran, beforeLeap time.Time, clustered bool) *machine {
	return &machine{judgeAtStart(clockReading{wall, time.Second}, ran, beforeLeap, clustered), t}
}

func (m *machine) run(d time.Duration) *machine {
	m.clockJudge = m.at(clockReading{m.wall.Add(d), m.up + d})
	return m
}

func (m *machine) set(wall time.Time) *machine {
	m.clockJudge = m.at(clockReading{wall, m.up})
	return m
}

// meet lets the member hear of others in a cluster of a size. Those at lastWeek know that they are behind.
func (m *machine) meet(members int, clocks ...time.Time) *machine {
	reports := []memberReport{{Name: "me", Now: m.wall}}
	for i, c := range clocks {
		reports = append(reports, memberReport{Name: fmt.Sprint(i), Now: c, offset: m.wall.Sub(c), ClockBehind: c.Equal(lastWeek)})
	}
	m.hear("me", members, reports)
	return m
}

// want tests the corrected time, and which of "named", "unsettled" and "confirmed" are true.
func (m *machine) want(now time.Time, state string) *machine {
	m.t.Helper()
	var is []string
	for i, yes := range []bool{m.problem() != nil, m.unsettled(), m.confirmed()} {
		if yes {
			is = append(is, []string{"named", "unsettled", "confirmed"}[i])
		}
	}
	if got := m.wall.Add(-m.ahead()); !got.Equal(now) || strings.Join(is, " ") != state {
		m.t.Errorf("it is %v, %v; want %v, [%s]", got.UTC(), is, now.UTC(), state)
	}
	return m
}

func TestClockOfASingleNode(t *testing.T) {
	t.Parallel()
	var none time.Time
	for name, story := range map[string]func(*testing.T){
		"the first start": func(t *testing.T) { boot(t, lastRan, none, none, false).want(lastRan, "confirmed") },
		"a restart": func(t *testing.T) {
			boot(t, lastRan, lastRan.Add(-20*time.Second), none, false).want(lastRan, "confirmed")
		},
		"1970 goes on from the last run, until the clock is set": func(t *testing.T) {
			m := boot(t, in1970, lastRan, none, false).run(time.Minute).want(lastRan.Add(time.Minute), "named")
			m.set(lastWeek).want(lastRan.Add(time.Minute), "named")
			m.set(lastRan.Add(90*time.Second)).want(lastRan.Add(90*time.Second), "confirmed")
		},
		"1970 is never believed": func(t *testing.T) {
			m := boot(t, in1970, lastRan, none, false).run(48 * time.Hour)
			m.believe()
			m.want(lastRan.Add(48*time.Hour), "named")
			boot(t, in1970, none, none, false).want(moment.Earliest, "named")
			boot(t, lastRan, lastRan, none, false).set(in1970).want(lastRan, "named")
		},
		"a possible date is believed after a while": func(t *testing.T) {
			boot(t, lastWeek, lastRan, none, false).want(lastRan, "named").run(clockPatience).want(lastWeek.Add(clockPatience), "confirmed")
		},
		"a year without power is no problem": func(t *testing.T) {
			boot(t, nextYear, lastRan, none, false).want(nextYear, "").run(clockPatience).want(nextYear.Add(clockPatience), "confirmed")
		},
		"a restart doesn't confirm a leap": func(t *testing.T) { boot(t, nextYear, nextYear, lastRan, false).want(nextYear, "") },
		"a fast clock is set right while the node runs": func(t *testing.T) {
			boot(t, nextYear, lastRan, none, false).set(lastRan).want(lastRan, "")
			boot(t, nextYear, nextYear, none, false).set(lastRan).want(lastRan, "confirmed")
		},
		"a fast clock is set right between two runs": func(t *testing.T) {
			for _, fast := range []*machine{boot(t, nextYear, lastRan, none, false), boot(t, lastRan, lastRan, none, false).set(nextYear)} {
				boot(t, lastRan, fast.wall, fast.reached, false).want(lastRan, "named").run(setBackShown).want(lastRan.Add(setBackShown), "confirmed")
			}
		},
	} {
		t.Run(name, story)
	}
}

func TestClockOfAMember(t *testing.T) {
	t.Parallel()
	var none time.Time
	later := lastRan.Add(5 * time.Hour)
	for name, story := range map[string]func(*testing.T){
		"ahead of the others": func(t *testing.T) {
			m := boot(t, nextYear, lastRan, none, true).want(nextYear, "unsettled").meet(3, later, later).want(later, "confirmed")
			m.set(later).want(later, "unsettled").meet(3, later).want(later, "confirmed")
		},
		"a new node has to ask": func(t *testing.T) { boot(t, nextYear, none, none, true).want(nextYear, "unsettled") },
		"all were off for a year": func(t *testing.T) {
			boot(t, nextYear, lastRan, none, true).meet(3, nextYear).want(nextYear, "confirmed")
		},
		"1970 takes the time of the others": func(t *testing.T) {
			boot(t, in1970, lastRan, none, true).want(lastRan, "named unsettled").meet(3, later, later).want(later, "named confirmed")
			boot(t, in1970, lastRan, none, true).meet(2, later).want(later, "named")
		},
		"a majority that is behind counts for nothing": func(t *testing.T) {
			boot(t, lastRan, lastRan, none, true).meet(3, in1970, in1970).want(lastRan, "confirmed")
			boot(t, lastRan, lastRan, none, true).meet(3, lastWeek, lastWeek).want(lastRan, "confirmed")
			boot(t, lastWeek, lastRan, none, true).meet(3, lastWeek, lastWeek).want(lastRan, "named")
		},
		"the others win over the own past": func(t *testing.T) {
			boot(t, lastRan, nextYear, none, true).meet(3, lastRan, lastRan).want(lastRan, "confirmed")
			boot(t, lastRan, nextYear, lastRan, true).meet(3, lastRan).want(lastRan, "confirmed")
		},
		"two without NTP settle a leap": func(t *testing.T) {
			boot(t, later, lastRan, none, true).meet(2, later.Add(5*time.Second)).want(later, "confirmed")
		},
		"a dispute has an end": func(t *testing.T) {
			m := boot(t, lastRan, lastRan, none, true).meet(2, later).want(lastRan, "")
			m.run(disputePatience).meet(2, later.Add(disputePatience)).want(lastRan.Add(disputePatience), "confirmed")
			if m.sure() {
				t.Error("a command would go by this clock")
			}
		},
		"but not for the later clock": func(t *testing.T) {
			m := boot(t, later, later, none, true).meet(2, lastRan).want(later, "")
			m.run(disputePatience).meet(2, lastRan.Add(disputePatience)).want(later.Add(disputePatience), "")
		},
		"one against one publishes again after a while, and stores nothing final": func(t *testing.T) {
			m := boot(t, nextYear, lastRan, none, true).meet(2, lastRan).want(nextYear, "unsettled")
			m.run(clockPatience).want(nextYear.Add(clockPatience), "")
		},
	} {
		t.Run(name, story)
	}
}
