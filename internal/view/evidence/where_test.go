package evidence_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/internal/view/evidence"
	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestOperatorsReadDiagnoses(t *testing.T) {
	member, operator := memberAndOperator(t)
	ctx, now := within(t), time.Now()
	gather := func(ctx context.Context, latest ...events.NodeVote) why.Evidence {
		at := time.Now()
		return evidence.GatherMore(ctx, operator, evidence.Known{Latest: latest}, www, at, at)
	}
	for outage, text := range map[string]string{"": "one node", "o1": "all nodes"} {
		d := cause.Diagnosis{Check: www, Outage: outage, Time: now.Add(time.Hour), Where: &events.Where{Kind: events.WherePath, Text: text}}
		must(t, store.NewDiagnoses(member).Put(ctx, d, 0, time.Hour))
	}
	probe := &events.Probe{Failed: events.PhaseConnect}
	must(t, member.Publish(&events.Result{
		ID: "x", Node: "sgp", Site: "sgp", Check: www, Status: events.Fail, Started: now, Response: events.Millis(time.Second), Probe: probe,
	}))
	testkit.Eventually(t, "the result and its diagnosis are read", func() bool {
		e := gather(ctx)
		w := why.Explain(e).Where
		return len(e.Results) == 1 && e.Results[0].Response != 0 && e.Results[0].Probe != nil && w != nil && w.Text == "one node"
	})

	const old = "Seen earlier, but not confirmed now: all nodes"
	_, err := member.Propose(ctx, outage(events.Opened, "o1", now, now), 0)
	must(t, err)
	testkit.Eventually(t, "the outage's diagnosis is read", func() bool {
		w := why.Explain(gather(ctx)).Where
		return w != nil && w.Text == old // Only one node has a result.
	})
	all, err := view.Outages(ctx, operator, view.OutageFilter{})
	must(t, err)
	testkit.Eventually(t, "the list has it", func() bool {
		view.AddDiagnoses(ctx, operator, all)
		return all[0].Where != nil && !all[0].WhereUnread
	})

	blind := events.DescribedCheck{
		Votes: []events.NodeVote{{Node: "sgp", Site: "sgp", Vote: events.None, Status: events.Unknown, Time: now}},
		Check: www,
	}
	arbiter, err := member.AnswerStates(func(_ events.StatesRequest, send func(*events.States, bool) error) error {
		return send(&events.States{Node: "sgp", Described: []events.DescribedCheck{blind}}, false)
	})
	must(t, err)
	t.Cleanup(arbiter.Stop)
	testkit.Eventually(t, "the list marks the sentence of a blind check", func() bool {
		view.AddDiagnoses(ctx, operator, all)
		return all[0].Where != nil && all[0].Where.Text == old
	})

	over, cancel := context.WithCancel(ctx)
	cancel()
	if e := gather(over, votes(time.Now())[0]); !slices.Contains(e.Unread, why.Diagnoses) {
		t.Errorf("unread: %v", e.Unread)
	}
	if view.AddDiagnoses(over, operator, all); !all[0].WhereUnread {
		t.Errorf("%+v", all)
	}
}
