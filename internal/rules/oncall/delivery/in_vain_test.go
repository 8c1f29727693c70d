package delivery

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The words are spelled out, because they are those of stored deliveries.
const (
	wordsUnanswered     = "nobody answered the call at 03:00:00 UTC"
	wordsDeclined       = "the call at 03:00:00 UTC was declined, or the line was busy"
	wordsUnacknowledged = "the call at 03:00:00 UTC was answered, perhaps by a mailbox, but nobody acknowledged it"
	wordsNotRepeated    = "no further call: half of per_hour is kept for new outages"
)

func failedCall(field, answer string) events.Delivery {
	return events.Delivery{Recipient: "call/ann", Outcome: events.Failed, InVain: field, Answer: answer}
}

// The field decides. Only a delivery without it is read by its words.
func TestInVain(t *testing.T) {
	for name, c := range map[string]struct {
		events.Delivery
		want            phone.InVain
		reached, missed bool
	}{
		"an error that quotes our words": {failedCall("no", "400: nobody answered the call to our database"), phone.NotInVain, false, false},
		"an error that ends like ours":   {failedCall("no", wordsUnacknowledged), phone.NotInVain, false, false},
		"an error that is like ours":     {failedCall("no", wordsNotRepeated), phone.NotInVain, false, false},
		"unanswered, in other words":     {failedCall("unanswered", "Ann slept"), phone.Unanswered, true, true},
		"unanswered, in the wrong words": {failedCall("unanswered", wordsUnacknowledged), phone.Unanswered, true, true},
		"unacknowledged, in other words": {failedCall("unacknowledged", "a mailbox"), phone.Unacknowledged, true, true},
		"not repeated, in other words":   {failedCall("not_repeated", "enough"), phone.NotRepeated, false, true},
		"a value of a newer mailer":      {failedCall("diverted", ""), phone.Unanswered, true, true},

		"old: unanswered":     {failedCall("", "try 2 of 2: "+wordsUnanswered), phone.Unanswered, true, true},
		"old: declined":       {failedCall("", wordsDeclined), phone.Unanswered, true, true},
		"old: unacknowledged": {failedCall("", wordsUnacknowledged), phone.Unacknowledged, true, true},
		"old: not repeated":   {failedCall("", wordsNotRepeated), phone.NotRepeated, false, true},
		"old: an error":       {failedCall("", "401: wrong token"), phone.NotInVain, false, false},

		"an SMS":       {events.Delivery{Recipient: "twilio/ann", Outcome: events.Failed, Answer: wordsUnanswered}, phone.NotInVain, false, false},
		"a call, sent": {events.Delivery{Recipient: "call/ann", Outcome: events.Sent, Answer: wordsUnanswered}, phone.NotInVain, true, false},
	} {
		d := &c.Delivery
		if InVain(d) != c.want || Reached(d) != c.reached || Missed(d) != c.missed {
			t.Errorf("%s: in vain %d, reached %v, missed %v; want %d, %v, %v", name, InVain(d), Reached(d), Missed(d), c.want, c.reached, c.missed)
		}
	}
}

// Each failed call gets the field, also one that didn't ring in vain. No other delivery does.
func TestSetInVain(t *testing.T) {
	for how, want := range map[phone.InVain]string{
		phone.NotInVain: "no", phone.Unanswered: "unanswered", phone.Unacknowledged: "unacknowledged", phone.NotRepeated: "not_repeated",
	} {
		call := failedCall("", "")
		mail := events.Delivery{Recipient: "ann@example.com", Outcome: events.Failed}
		SetInVain(&call, how)
		SetInVain(&mail, how)
		if call.InVain != want || mail.InVain != "" {
			t.Errorf("the call has %q, and the mail %q; want %q and nothing", call.InVain, mail.InVain, want)
		}
	}
}

// During an upgrade the log has both kinds. Each miss takes back its own call.
func TestOldAndNewDeliveriesInOneLog(t *testing.T) {
	var log []events.Delivery
	for notice, failed := range map[string]events.Delivery{
		"old miss":  failedCall("", wordsUnanswered),
		"new miss":  failedCall("unanswered", "Ann slept"),
		"old error": failedCall("", "401: wrong token"),
		"new error": failedCall("no", wordsUnanswered),
	} {
		failed.Notice = notice
		log = append(log, events.Delivery{Notice: notice, Recipient: failed.Recipient, Outcome: events.Sent}, failed)
	}
	var sent []string
	for _, d := range Verdicts(log) {
		if d.Outcome == events.Sent {
			sent = append(sent, d.Notice)
		}
	}
	slices.Sort(sent)
	if want := []string{"new error", "old error"}; !slices.Equal(sent, want) {
		t.Errorf("%q count as sent; want %q", sent, want)
	}
}
