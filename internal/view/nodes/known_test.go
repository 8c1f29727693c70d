package nodes

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/embed"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestKnownHasThoseThatAreDown(t *testing.T) {
	t.Parallel()
	s := signs{
		members: []bus.Member{{Name: "home"}, {Name: "witness"}},
		present: []events.Presence{{Node: "home", Site: "cellar", Plugins: []string{events.BeatPlugin}, Arbiter: true}},
		troubles: map[string]events.Trouble{
			"gone":      {Event: events.Began},
			"forgotten": {Event: events.Ended, Retired: true},
		},
	}
	sources := []events.Contribution{{Node: "restored"}, {Node: "home"}, {Node: events.StoreName}}
	known := s.known(s.probers([]string{"silent", "forgotten"}), sources)
	slices.SortFunc(known, func(a, b events.KnownNode) int { return strings.Compare(a.Node, b.Node) })
	const want = "[{gone gone false} {home cellar false} {restored restored false} {silent silent true}]"
	if got := fmt.Sprint(known); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

// A remote prober can't run heartbeat checks. If it counted as a site for them, no cron job could go DOWN.
func TestKnownFromMarksAProber(t *testing.T) {
	t.Parallel()
	if n := KnownFrom(&events.Presence{Node: "far", Site: "far", Plugins: []string{"ping"}}); !n.Prober {
		t.Errorf("got %+v, want a prober", n)
	}
}

// Two nodes in one rack have formed a cluster. The third may be the second site, however long it takes to start.
func TestOneSiteWaitsForAListedNode(t *testing.T) {
	t.Parallel()
	listed := []embed.Listed{{Addr: "a:2929", Name: "a"}, {Addr: "b:2929", Name: "b"}, {Addr: "c:2929"}}
	s := signs{members: []bus.Member{{Name: "a", Listed: listed}, {Name: "b", Listed: listed}}}
	for site, want := range map[string]bool{"rack": true, "cloud": false} {
		known := []events.KnownNode{{Node: "a", Site: "rack"}, {Node: "b", Site: site}}
		if got := s.mayLackSecondSite(known, true); got != want {
			t.Errorf("with b at the site %s: got %v", site, got)
		}
	}
}
