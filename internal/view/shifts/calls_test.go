package shifts

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestACallCountsIfItRang(t *testing.T) {
	t.Parallel()
	outcome := func(s phone.Status) string { return (&phone.Call{Status: s}).Outcome(nil) }
	for _, c := range []struct {
		outcome events.Outcome
		answer  string
		want    int
	}{
		{events.Sent, outcome("completed"), 1},
		{events.Failed, outcome("no-answer"), 1},
		{events.Failed, outcome("busy"), 1},
		{events.Failed, outcome("failed"), 0},
		{events.Failed, "no call: the limit of 1 call in an hour is reached", 0},
		{events.Sent, phone.NoCall, 0},
	} {
		tally := newTeam("09-01 00:00").tally(t, "2026-10", "11-05 00:00")
		tally.AddDelivery(&events.Delivery{Outage: "a", Recipient: "call/ann", Time: at("10-02 01:00"), Event: events.Opened, Outcome: c.outcome, Answer: c.answer})
		if got := tally.Report().People[0].ByNight; got != c.want {
			t.Errorf("%s: %d by night", c.answer, got)
		}
	}
}
