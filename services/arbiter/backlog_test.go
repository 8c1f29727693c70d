package arbiter

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
)

// allWriters is more than an arbiter has. While so many count as busy, it writes nothing.
const allWriters = 1000

func TestBacklogShowsAfterAMinuteAndIsUrgentAfterFive(t *testing.T) {
	problems := &problemtest.List{}
	a := &Arbiter{problems: problems}
	for _, step := range []struct {
		waited time.Duration
		code   problem.Code
		urgent bool
	}{
		{time.Minute, "", false},
		{time.Minute + time.Second, problem.NotificationsBehind, false},
		{5 * time.Minute, problem.DecisionsStalled, true},
		{0, "", false},
	} {
		a.reportBacklog(step.waited)
		if p := problems.At("decisions wait"); problem.Code(p.Code) != step.code || p.Urgent != step.urgent {
			t.Errorf("after %v: %+v", step.waited, p)
		}
	}
}
