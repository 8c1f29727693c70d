package delivery

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func down(to string, how events.Outcome, answer string) events.Delivery {
	return events.Delivery{Outage: "a", Event: events.Opened, Recipient: to, Outcome: how, Answer: answer}
}

func TestHeard(t *testing.T) {
	mail := down("ann@example.com", events.Sent, "250 OK")
	reminder, acknowledgement, end := mail, mail, mail
	reminder.Remark = events.RemarkID("a", events.Reminded, 1)
	acknowledgement.Remark = events.RemarkID("a", events.Acknowledged, 1)
	end.Event = events.Closed
	for name, c := range map[string]struct {
		events.Delivery
		want bool
	}{
		"a mail":                        {mail, true},
		"a reminder":                    {reminder, true},
		"a call by turn":                {down("call/ann", events.Sent, "notified without a majority by fra"), true},
		"an acknowledgement":            {acknowledgement, false},
		"an end":                        {end, false},
		"a problem of dmonitor itself":  {events.Delivery{Trouble: "t-1", Recipient: "ann@example.com", Outcome: events.Sent}, false},
		"a missed call":                 {down("call/ann", events.Failed, "nobody answered the call at 03:00:00 UTC"), false},
		"no call":                       {down("call/ann", events.Sent, phone.NoCall), false},
		"a notice without a message":    {down("ann@example.com", events.Sent, "not sent separately: it had ended by then"), false},
		"a notice that an end overtook": {down("ann@example.com", events.Sent, "not sent separately: another notification said that it had ended"), false},
	} {
		if Heard(&c.Delivery) != c.want {
			t.Errorf("%s: want %v", name, c.want)
		}
	}
}

func TestAMissTakesBackItsCall(t *testing.T) {
	const answered = "the call at 03:00:00 UTC was answered, perhaps by a mailbox"
	sent, missed := down("call/ann", events.Sent, answered), down("call/ann", events.Failed, answered+", but nobody acknowledged it")
	for _, all := range [][]events.Delivery{{missed, sent}, {sent, missed}} {
		if got := Verdicts(all); len(got) != 1 || got[0].Outcome != events.Failed {
			t.Errorf("got %+v", got)
		}
	}
}
