package delivery

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Mailers write and read the words that released ones have stored. With a code, no words count.
func TestOldWordsAndNonsense(t *testing.T) {
	at := time.Date(2026, 3, 1, 3, 0, 0, 0, time.UTC)
	answered := &phone.Step{Action: phone.Done, Call: phone.Call{Status: "completed", Dialed: at}}
	tested := map[Code]bool{}
	for _, c := range []struct {
		written        Answer
		outcome        events.Outcome
		code, released string
	}{
		{Answer{Text: "250 OK said that it had ended"}, events.Sent, "plain", "250 OK said that it had ended"},
		{Answer{Text: AnswerRemoved().Text}, events.Sent, "plain", "the recipient was removed from the configuration"},
		{AnswerByTurn("fra", at), events.Sent, "without_majority", "notified without a majority by fra at 2026-03-01T03:00:00Z"},
		{AnswerNeedless("it had ended by then"), events.Sent, "needless", "not sent separately: it had ended by then"},
		{AnswerOvertaken("another notification"), events.Sent, "overtaken", "not sent separately: another notification said that it had ended"},
		{AnswerRemoved(), events.Failed, "recipient_removed", "the recipient was removed from the configuration"},
		{AnswerNoCall(), events.Sent, "no_call", "no call: the phone rings only while something is down and not acknowledged"},
		{AnswerOfCall(answered, &phone.Need{}), events.Sent, "plain", "the call at 03:00:00 UTC was answered, perhaps by a mailbox"},
		{
			AnswerOfCall(answered, &phone.Need{Provable: true}), events.Sent, "unproven",
			"the call at 03:00:00 UTC was answered, perhaps by a mailbox, and the outage has ended meanwhile",
		},
		{
			AnswerUndelivered(1, "twilio/ann"), events.Failed, "undelivered",
			"Twilio accepted the SMS, but could not deliver it (error 1); see its console, and check from and to in alert.d/twilio/ann",
		},
		{
			AnswerNeverLeft(), events.Failed, "never_left",
			"Twilio accepted the SMS, but could not deliver it (it is still in Twilio's queue after three minutes); see its console",
		},
	} {
		tested[c.written.Code] = true
		var d events.Delivery
		SetAnswer(&d, c.written)
		if d.Code != c.code || d.Answer != c.released {
			t.Errorf("got %s, %q; want %s, %q", d.Code, d.Answer, c.code, c.released)
		}
		for _, read := range []struct {
			code, answer string
			want         Code
		}{
			{"", c.released, c.written.Code},
			{c.code, "nonsense", c.written.Code},
			{"plain", c.released, CodePlain},
			{"of_a_newer_mailer", c.released, CodePlain},
		} {
			if got := CodeOf(&events.Delivery{Outcome: c.outcome, Code: read.code, Answer: read.answer}); got != read.want {
				t.Errorf("%+v: got %d", read, got)
			}
		}
	}
	if len(tested) != len(codeNames) {
		t.Errorf("%d of %d codes have a case", len(tested), len(codeNames))
	}
}
