package round

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Three of seven arbiters are on duty, each at another site. If one vanishes, the others don't change, and one takes its place at once.
func TestStandby(t *testing.T) {
	t.Parallel()
	var up []events.Presence
	for i := range 7 {
		up = append(up, events.Presence{Node: fmt.Sprintf("n%d", i), Site: fmt.Sprintf("s%d", i%5), Arbiter: true})
	}
	now := time.Unix(0, 0)
	all := make([]Standby, len(up))
	update := func(after time.Duration, quiet bool) (duty []string) {
		now = now.Add(after)
		for i := range all {
			name := fmt.Sprintf("n%d", i)
			here := slices.ContainsFunc(up, func(p events.Presence) bool { return p.Node == name })
			if all[i].Update(name, up, func() bool { return quiet }, now); !all[i].Idle() && here {
				duty = append(duty, name)
			}
		}
		return duty
	}
	want := func(what string, got []string, n int) {
		t.Helper()
		if len(got) != n {
			t.Fatalf("%s: %v are on duty, want %d", what, got, n)
		}
	}
	want("at the start", update(0, true), 7)
	want("while something is undecided", update(standbyAfter, false), 7)
	first := update(time.Second, true)
	want("when all is quiet", first, onDuty)
	sites := map[string]bool{}
	for _, p := range up {
		if slices.Contains(first, p.Node) {
			sites[p.Site] = true
		}
	}
	if len(sites) != onDuty {
		t.Errorf("%v are at %d sites", first, len(sites))
	}
	up = slices.DeleteFunc(up, func(p events.Presence) bool { return p.Node == first[0] })
	second := update(time.Second, true)
	want("one is gone", second, onDuty)
	for _, n := range first[1:] {
		if !slices.Contains(second, n) {
			t.Errorf("%s went off duty: %v, then %v", n, first, second)
		}
	}
	up = up[:3]
	want("few are left", update(time.Second, true), len(up))
	if new(Standby).Update("n0", []events.Presence{{Node: "a"}, {Node: "b"}, {Node: "c"}, {Node: "n0"}}, func() bool { return true }, now) {
		t.Error("nodes of older releases don't say whether they have an arbiter")
	}
}

// Remote probers have no arbiter. In a storm, the others would leave their share of the events to them.
func TestNodesWithoutAnArbiterAreNeverOnDuty(t *testing.T) {
	var up []events.Presence
	for i := range 9 {
		name := fmt.Sprint("n", i)
		up = append(up, events.Presence{Node: name, Site: name, Arbiter: i == 4})
	}
	if got := OnDuty(up); !slices.Equal(got, []string{"n4"}) {
		t.Errorf("on duty: %v", got)
	}
}
