package bus

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// fixedAlone is a member that only says whether it is alone.
type fixedAlone struct {
	membership
	is bool
}

func (m fixedAlone) alone() bool { return m.is }

// A node that remembers one site decides alone only if it has no other members to wait for.
func TestUnheardMembersAreASite(t *testing.T) {
	t.Parallel()
	www := events.Check{Host: "www", Test: "ping"}
	for alone, want := range map[bool]int{true: 1, false: 2} {
		b := &Bus{membership: fixedAlone{is: alone}}
		cat := events.Merge(b.withUnheard([]events.Contribution{
			{Node: "home", Checks: []events.Definition{{Check: www, Agree: 2, AutoAgree: true}}},
			{Node: events.RevokedName, Known: []events.KnownNode{{Node: "home", Site: "home"}}},
		}))
		if got := cat.Checks[www].Agree; got != want {
			t.Errorf("alone %v: agree is %d, want %d", alone, got, want)
		}
	}
}
