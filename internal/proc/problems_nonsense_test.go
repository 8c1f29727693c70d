package proc

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A problem that is reported again in other words keeps its age, and its effect on /readyz and on the outgoing heartbeat.
func TestNonsenseInProblemsKeepsReadiness(t *testing.T) {
	t.Parallel()
	type effect struct {
		ready, listed, unheard bool
		since                  time.Time
	}
	for _, code := range problemtest.Codes(t) {
		for _, urgent := range []bool{false, true} {
			p := &Process{Problems: newProblems(prometheus.NewRegistry())}
			report := func(words string, since time.Time) effect {
				p.Problems.Report("key", problem.New(code, events.Problem{Urgent: urgent, Text: words, Remedy: words, Since: since}))
				h := health{test: func(context.Context) error { return p.urgent() }, notes: p.Problems.List}
				w := httptest.NewRecorder()
				h.answer(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/readyz", nil), true)
				all := p.Problems.List()
				return effect{w.Code == http.StatusOK, strings.Contains(w.Body.String(), words), unheardAmong(all) != nil, all[0].Since}
			}
			want := report(string(code), time.Now().Add(-time.Hour))
			isUnheard := code == problem.OutageUnheard
			needsToGoOn := code == problem.DecisionsStalled || code == problem.NodeKeepsDying // Kubernetes must let such a node work.
			if want.ready != (!urgent || isUnheard || needsToGoOn) || want.unheard != isUnheard {
				t.Errorf("%s, urgent: %t: %+v", code, urgent, want)
			}
			if got := report("blah", time.Time{}); got != want {
				t.Errorf("%s, urgent: %t: %+v, want %+v", code, urgent, got, want)
			}
		}
	}
}
