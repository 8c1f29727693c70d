package evidence_test

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/internal/view/evidence"
	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestTheAnswerNamesRepeatedFailures(t *testing.T) {
	member, operator := memberAndOperator(t)
	ctx := within(t)
	now := time.Now()
	_, err := member.Propose(ctx, outage(events.Opened, "o1", now, now), 0)
	must(t, err)
	warned := now.Add(time.Second)
	_, err = member.PutFinding(ctx, events.Finding{Kind: events.FindingFlaky, Check: www, Since: warned, Noted: warned}, 0)
	must(t, err)
	namesThem := func(at time.Time) bool {
		e := evidence.GatherMore(ctx, operator, evidence.Known{}, www, at, at)
		return strings.Contains(why.Explain(e).Answer, "fails again and again")
	}
	testkit.Eventually(t, "the answer names them", func() bool { return namesThem(warned) })
	if namesThem(now) {
		t.Error("the answer names them before they began")
	}
}
