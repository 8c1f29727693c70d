package nodes

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestWhichProbersAreRemembered(t *testing.T) {
	t.Parallel()
	forgotten := map[string]events.Trouble{"office": {Event: events.Ended, Retired: true}}
	for rule, c := range map[string]struct {
		now  signs
		want string
	}{
		"one that is silent stays":    {signs{}, "office"},
		"a new one is added":          {signs{present: []events.Presence{{Node: "home"}, {Node: "fra", Arbiter: true}}}, "home office"},
		"one that is forgotten goes":  {signs{troubles: forgotten}, ""},
		"unless it has come back":     {signs{troubles: forgotten, present: []events.Presence{{Node: "office"}}}, "office"},
		"one that is a node now goes": {signs{members: []bus.Member{{Name: "office"}}}, ""},
	} {
		if got := strings.Join(c.now.probers([]string{"office"}), " "); got != c.want {
			t.Errorf("%s: got %q, want %q", rule, got, c.want)
		}
	}
}
