package bus

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/bus/embed"
)

func TestStanding(t *testing.T) {
	t.Parallel()
	me := embed.Listed{Addr: "a:2929", Name: "a"}
	up := embed.Listed{Addr: "b:2929", Name: "b"}
	silent := embed.Listed{Addr: "c:2929"}
	otherKey := embed.Listed{Addr: "d:2929", Why: "another key"}
	for _, tc := range []struct {
		name     string
		standing standing
		says     string // empty: no problem
		urgent   bool
	}{
		{"all answer at the first start", standing{listed: []embed.Listed{me, up}, firstStart: true}, "", false},
		{"the first start needs all", standing{listed: []embed.Listed{me, up, silent}, firstStart: true}, "no answer from c:2929", true},
		{"one has another key at the first start", standing{listed: []embed.Listed{me, up, otherKey}, firstStart: true}, "d:2929 (another key)", true},
		{"a lost majority is another problem", standing{listed: []embed.Listed{me, silent}}, "", false},
		{"only the other node has a wrong key", standing{listed: []embed.Listed{me, up, otherKey}}, "", false},
		{"nobody accepts this node's key", standing{listed: []embed.Listed{me, silent, otherKey}}, "d:2929 (another key)", true},
		{"the others don't list it", standing{listed: []embed.Listed{me, up}, unlistedBy: []string{"b"}}, "(or DMONITOR_NODES) of b", false},
	} {
		tc.standing.me = me.Name
		switch p := tc.standing.problem(); {
		case (p == nil) != (tc.says == ""):
			t.Errorf("%s: %+v, want %q", tc.name, p, tc.says)
		case p != nil && (!strings.Contains(p.Text, tc.says) || p.Urgent != tc.urgent):
			t.Errorf("%s: %+v, want %q, urgent: %t", tc.name, p, tc.says, tc.urgent)
		}
	}
}
