package evidence_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/internal/view/cause"
	"github.com/dmonitor/dmonitor/internal/view/evidence"
	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/pkg/testkit"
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
	testkit.Eventually(t, "the result is stored", func() bool { return len(gather(ctx).Results) == 1 })
	e := gather(ctx)
	if a, v := why.Explain(e), e.Results[0]; a.Where == nil || a.Where.Text != "one node" || v.Response == 0 || v.Probe == nil {
		t.Errorf("%+v from %+v", a.Where, v)
	}

	_, err := member.Propose(ctx, outage(events.Opened, "o1", now, now), 0)
	must(t, err)
	if a := why.Explain(gather(ctx)); a.Where == nil || a.Where.Text != "all nodes" {
		t.Errorf("%+v", a)
	}
	all, err := view.Outages(ctx, operator, view.OutageFilter{})
	must(t, err)
	if view.AddDiagnoses(ctx, operator, all); all[0].Where == nil || all[0].WhereUnread {
		t.Errorf("%+v", all)
	}

	over, cancel := context.WithCancel(ctx)
	cancel()
	if e := gather(over, votes(time.Now())[0]); !slices.Contains(e.Unread, why.Diagnoses) {
		t.Errorf("unread: %v", e.Unread)
	}
	if view.AddDiagnoses(over, operator, all); !all[0].WhereUnread {
		t.Errorf("%+v", all)
	}
}
