package shifts

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestACallCountsIfItRang(t *testing.T) {
	t.Parallel()
	outcome := func(s phone.Status) string {
		return (&phone.Step{Action: phone.Missed, Call: phone.Call{Status: s}}).Outcome(&phone.Need{})
	}
	for _, c := range []struct {
		outcome events.Outcome
		answer  string
		want    int
	}{
		{events.Sent, "the call at 01:00:00 UTC was answered, perhaps by a mailbox", 1},
		{events.Failed, outcome("completed"), 1},
		{events.Failed, outcome(phone.Canceled), 0},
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

// An SMS that Twilio reports as failed has reached nobody, in whichever order its deliveries come. A later reminder may.
func TestAnUndeliveredSMSDoesNotCount(t *testing.T) {
	t.Parallel()
	sent := events.Delivery{Notice: "1", Outage: "a", Recipient: "call/ann", Time: at("10-02 01:00"), Event: events.Opened, Outcome: events.Sent, Answer: "SM1"}
	failed, reminder := sent, sent
	failed.Outcome, failed.Answer = events.Failed, phone.Undelivered(30034, "twilio/ann")
	reminder.Notice, reminder.Time = "2", at("10-02 12:00")
	for name, c := range map[string]struct {
		all   []events.Delivery
		byDay int
	}{
		"the verdict comes last":  {[]events.Delivery{sent, failed}, 0},
		"the verdict comes first": {[]events.Delivery{failed, sent}, 0},
		"a reminder arrives":      {[]events.Delivery{sent, reminder, failed}, 1},
	} {
		tally := newTeam("09-01 00:00").tally(t, "2026-10", "11-05 00:00")
		for _, d := range c.all {
			tally.AddDelivery(&d)
		}
		if got := tally.Report().People[0]; got.ByNight != 0 || got.ByDay != c.byDay {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
