package why_test

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// A person has one line for all her steps, and each other recipient has one, with its own reason.
func TestEachPersonHasALine(t *testing.T) {
	t.Parallel()
	e := missedBy(1)
	e.Deliveries = append(e.Deliveries, delivery(events.Failed, "gone@x", "550 no such user", 120))
	a := explain(e).ForPeople()
	want := []why.Person{
		{Name: "ann", Result: why.Reached, Story: "ntfy/ann at 03:00:10 (ok); ann@x at 03:00:31 (250 queued); call/ann failed at 03:00:55 (nobody answered"},
		{Name: "bob", Result: why.Reached, Story: "ntfy/bob at 03:00:55 (ok); bob@x at 03:01:16"},
		{Name: "gone@x", Result: why.NotReached, Story: "failed at 03:02:00 (550 no such user)"},
	}
	if len(a.People) != len(want) {
		t.Fatalf("%+v", a.People)
	}
	for i, p := range a.People {
		if p.Name != want[i].Name || p.Result != want[i].Result || !strings.HasPrefix(p.Story, want[i].Story) {
			t.Errorf("\n got %+v\nwant %+v", p, want[i])
		}
	}
	if want := "notified 2 recipients, 1 not reached: fra and nyc reported DOWN at the same time"; a.Answer != want {
		t.Errorf("the answer is %q, want %q", a.Answer, want)
	}
}

// An arbiter that lags dismisses a round during an outage. The answer for that time is still about the outage.
func TestRoundDuringAnOutage(t *testing.T) {
	t.Parallel()
	e := notified()
	e.Rounds = append(e.Rounds, round(events.Dismissed, vote("fra", events.Fail, 60), vote("nyc", events.OK, 61)))
	e.At = at(60)
	if a := explain(e); !a.Notified {
		t.Error(a.Answer)
	}
}
