package bus_test

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// An operator accepts lists in their own name, and a node that doesn't answer keeps them waiting only for a while.
func TestOperatorAcceptsLists(t *testing.T) {
	t.Parallel()
	member, operator := memberAndOperator(t)
	sub, err := member.AnswerAcceptances(func(a events.Acceptance, answer func(events.AcceptanceResult)) {
		answer(events.AcceptanceResult{Node: "no node"}) // It is left out.
		answer(events.AcceptanceResult{Node: "fra", Lists: []events.GroupList{{Group: a.Group, Hosts: 3}}, Failure: "asked\nby " + a.By})
	})
	must(t, err)
	t.Cleanup(sub.Stop)
	begin := time.Now()
	got, err := operator.AcceptLists(within(t), events.Acceptance{By: "bob", Group: "web"}, []string{"fra"})
	must(t, err)
	if len(got) != 1 || got[0].Node != "fra" || got[0].Lists[0].Group != "web" || got[0].Failure != "asked\nby ann" {
		t.Errorf("answers %+v", got)
	}
	if took := time.Since(begin); took > 10*time.Second {
		t.Errorf("it took %v", took)
	}
	if _, err := operator.AcceptLists(within(t), events.Acceptance{Group: "No group"}, nil); err == nil {
		t.Error("a request with an invalid group was sent")
	}
}
