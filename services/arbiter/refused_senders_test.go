package arbiter

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestASenderHasFiveMinutesToGetItsNewKey(t *testing.T) {
	now := time.Now()
	node := func(code problem.Code, sender string, age time.Duration) events.Health {
		return events.Health{Problems: []events.Problem{problem.New(code, events.Problem{Subject: sender, Since: now.Add(-age)})}}
	}
	got := refusedSenders([]events.Health{
		node(problem.SenderUsesFormerKey, "just changed", 4*time.Minute),
		node(problem.SenderUsesFormerKey, "forgotten", 6*time.Minute),
		node(problem.SenderUsesFormerKey, "forgotten", 9*time.Minute),
		node(problem.RequestRefused, "malformed", time.Hour),
	}, now)
	if len(got) != 1 || got[0].Subject != "forgotten" || now.Sub(got[0].Since) != 4*time.Minute {
		t.Errorf("got %+v", got)
	}
}
