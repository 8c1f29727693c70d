package nodes

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/embed"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestWhichNodeIsTooOld(t *testing.T) {
	t.Parallel()
	tokyo := bus.Member{Name: "tokyo", Format: events.Format}
	listing := tokyo
	listing.Listed, listing.Known = []embed.Listed{{Addr: "fra:2929"}}, map[string]string{"fra:2929": "fra"}
	gone := map[string]events.Trouble{"fra": {Event: events.Began}}
	for name, c := range map[string]struct {
		signs
		want   string
		urgent bool
	}{
		"all are new":                   {signs{members: []bus.Member{tokyo}}, "", false},
		"one has the last release":      {signs{members: []bus.Member{tokyo, {Name: "fra", Format: events.LastFormat}}}, "", false},
		"one has the release before":    {signs{members: []bus.Member{tokyo, {Name: "fra", Format: events.LastFormat - 1}}}, "fra", true},
		"an old one embeds no bus":      {signs{present: []events.Presence{{Node: "fra", Arbiter: true}}}, "fra", true},
		"an old remote prober":          {signs{present: []events.Presence{{Node: "fra"}}}, "fra", false},
		"an old one is stopped":         {signs{members: []bus.Member{listing}, formats: map[string]int{"fra": 5}}, "", false},
		"one died before the upgrade":   {signs{troubles: gone}, "", false},
		"it went back to the old one":   {signs{members: []bus.Member{{Name: "fra"}}, formats: map[string]int{"fra": events.Format}}, "fra", true},
		"one of its processes is older": {signs{members: []bus.Member{tokyo}, present: []events.Presence{{Node: "tokyo"}}}, "tokyo", true},
	} {
		got := tooOld(c.nodes())
		p, isNamed := got[c.want]
		if c.want == "" && len(got) > 0 {
			t.Errorf("%s: got %+v, want no problem", name, got)
		}
		if c.want != "" && (len(got) != 1 || !isNamed || p.Urgent != c.urgent || !strings.HasPrefix(p.Remedy, "upgrade "+c.want)) {
			t.Errorf("%s: got %+v, want one problem about %s, urgent: %t", name, got, c.want, c.urgent)
		}
	}
}

// A node that is down may come back with the last release, until it is forgotten.
func TestFormatOfANodeThatIsDown(t *testing.T) {
	t.Parallel()
	tokyo := bus.Member{Name: "tokyo", Format: events.Format, Listed: []embed.Listed{{Addr: "fra:2929"}}, Known: map[string]string{"fra:2929": "fra"}}
	for name, c := range map[string]struct {
		signs
		want int
	}{
		"it was never seen":           {signs{}, events.LastFormat},
		"it was upgraded":             {signs{formats: map[string]int{"fra": events.Format}}, events.Format},
		"it is forgotten, but listed": {signs{troubles: map[string]events.Trouble{"fra": {Event: events.Ended, Retired: true}}}, events.Format},
	} {
		c.members = []bus.Member{tokyo}
		if got := (&Watch{nodes: c.nodes()}).Oldest(); got != c.want {
			t.Errorf("%s: the oldest format is %d, want %d", name, got, c.want)
		}
	}
}
