package cause_test

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestASentenceNeedsPresentVotes(t *testing.T) {
	const old = "Seen earlier, but not confirmed now: Refused."
	w := &events.Where{Kind: events.WherePort, Text: "Refused.", Evidence: []string{"fra is refused."}}
	for name, c := range map[string]struct {
		latest votes
		want   string
	}{
		"enough nodes fail":    {timeouts().and(ok("tokyo", 5)), w.Text},
		"no result is known":   {votes{pending("fra")}, w.Text},
		"the check is blind":   {votes{{Node: "fra", Vote: events.None, Status: events.Unknown}}, old},
		"a node is alone":      {votes{silent("fra", 0)}, old},
		"and the host is back": {votes{ok("fra", 0)}, old},
	} {
		got := cause.AsOfNow(w, c.latest, 2)
		if got.Text != c.want || (got.Evidence == nil) != (c.want == old) {
			t.Errorf("%s: %+v", name, got)
		}
	}
}
