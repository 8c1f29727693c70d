package incident

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A suspected check is unknown for customers only if its outage waits to be committed. The site "home" reports DOWN, and "rented" is an outsider.
func TestWhichVotesMakeACheckUndecided(t *testing.T) {
	for name, c := range map[string]struct {
		office events.Vote
		age    time.Duration // of the office's and the outsider's vote
		want   bool
	}{
		"a second insider agrees":      {events.Down, 0, true},
		"a second insider contradicts": {events.Up, 0, false},
		"the outsider seconds home":    {events.None, 0, true},
		"the other votes are stale":    {events.Down, time.Hour, false},
	} {
		t.Run(name, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				b, now := faketime.Member(t).Bus(0), time.Now()
				nas := events.DescribedCheck{Host: "nas", Test: "ssh", Agree: 2, Interval: events.Millis(time.Minute)}
				nas.Judgement = events.Judgement{State: events.StateSuspected, Outsiders: []string{"rented"}}
				nas.Votes = []events.NodeVote{
					{Node: "home", Site: "home", Vote: events.Down, Time: now},
					{Node: "office", Site: "office", Vote: c.office, Time: now.Add(-c.age)},
					{Node: "rented", Site: "rented", Vote: events.Down, Time: now.Add(-c.age)},
				}
				answer := events.States{Present: []events.Presence{{Node: "home"}, {Node: "office"}, {Node: "rented"}}, Described: []events.DescribedCheck{nas}}
				arbiter, err := b.AnswerStates(func(_ events.StatesRequest, send func(*events.States, bool) error) error { return send(&answer, false) })
				if err != nil {
					t.Fatal(err)
				}
				defer arbiter.Stop()
				if got := NewDesk(b, time.Now).undecided(t.Context(), nas.Check); got != c.want {
					t.Errorf("undecided: %t", got)
				}
			})
		})
	}
}
