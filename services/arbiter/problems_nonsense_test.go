package arbiter

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The operators hear of each certificate and each recipient once, also if every node has its own words, and the same ones for all problems.
func TestNonsenseInProblemsKeepsTroubles(t *testing.T) {
	t.Parallel()
	now := time.Now()
	for _, code := range problemtest.Codes(t) {
		var all []events.Health
		for _, node := range []string{"fra", "nyc", "sgp"} {
			h := events.Health{Node: node}
			for _, name := range []string{"a", "b"} {
				p := events.Problem{Subject: name, Recipient: name, Text: "blah " + node, Remedy: "blah", Since: now.Add(-time.Hour)}
				h.Problems = append(h.Problems, problem.New(code, p))
			}
			all = append(all, h)
		}
		want := 0
		if code.Row().Kind == problem.KindCertificate {
			want = 2
		}
		if got := uncertified(all); len(got) != want {
			t.Errorf("%s: certificates: %+v", code, got)
		}
		if got := unreached(all, now); len(got) != 2 {
			t.Errorf("%s: recipients: %+v", code, got)
		}
	}
}
