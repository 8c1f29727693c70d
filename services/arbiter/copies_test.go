package arbiter

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/embed"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/internal/view/copies"
)

// The arbiter remembers since when copies are missing, and forgets that when they are complete.
func TestReportCopies(t *testing.T) {
	problems := &problemtest.List{}
	a := &Arbiter{problems: problems, metrics: newMetrics(nil)}
	var since time.Time
	for i, step := range []struct {
		want int
		text string
	}{{1, ""}, {2, "adding replicas"}, {2, "too few replicas"}, {1, ""}, {2, "adding replicas"}} {
		members := []bus.Member{{Name: "a", Holders: map[string]embed.Holders{"OUTAGES": {Want: step.want, On: []string{"a"}}}}}
		since = a.reportCopies(members, since, time.Unix(0, 0).Add(time.Duration(i)*copies.Patience))
		if got, _, _ := strings.Cut(problems.At(problem.KindCopies).Text, ":"); got != step.text {
			t.Errorf("step %d: %q, want %q", i, got, step.text)
		}
	}
}
