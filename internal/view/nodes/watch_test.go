package nodes

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestOutagesGetTheOldestFormat(t *testing.T) {
	today := Node{Name: "fra", Format: events.Format}
	for name, c := range map[string]struct {
		nodes []Node
		heard []int // the formats in presences
		want  int
	}{
		"all are upgraded":               {[]Node{today}, []int{events.Format}, events.Format},
		"an older node is down":          {[]Node{today, {Name: "nyc", Format: events.LastFormat, Down: true}}, nil, events.LastFormat},
		"only a remote prober is older":  {[]Node{today, {Name: "home", Format: 5, Prober: true}}, []int{5}, events.Format},
		"at the start, nothing is known": {nil, nil, events.Format},
		"at the start, presences count":  {nil, []int{0}, unsaid},
	} {
		w := NewWatch(nil, nil)
		w.nodes = c.nodes
		for _, format := range c.heard {
			w.HandlePresence(events.Presence{Node: "other", Format: format})
		}
		opened := events.Outage{Event: events.Opened}
		if got := w.Stamped(&opened).Format; got != c.want || opened.Format != 0 {
			t.Errorf("%s: format %d, want %d; the original has %d", name, got, c.want, opened.Format)
		}
	}
}
