package outbox

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
)

// A reply may be about a call that has rung. The mailer that has placed it, one that hears of it and one that reads the log all go by the
// field. They go by the words only if an older mailer has stored the delivery.
func TestMailersAgreeWhetherAPhoneRangInVain(t *testing.T) {
	const (
		call       = "call/ann"
		unanswered = "nobody answered the call at 12:00:00 UTC"
		mailbox    = "the call at 12:00:00 UTC was answered, perhaps by a mailbox, but nobody acknowledged it"
	)
	for name, c := range map[string]struct {
		inVain        phone.InVain
		words         string
		old           bool
		rang, rangOut bool
	}{
		"an error with our words":    {inVain: phone.NotInVain, words: unanswered},
		"an error that ends as ours": {inVain: phone.NotInVain, words: mailbox},
		"unanswered, in other words": {inVain: phone.Unanswered, words: "Ann slept", rang: true, rangOut: true},
		"a mailbox, in other words":  {inVain: phone.Unacknowledged, words: unanswered, rang: true},
		"not repeated":               {inVain: phone.NotRepeated, words: unanswered},
		"old: unanswered":            {old: true, words: unanswered, rang: true, rangOut: true},
		"old: a mailbox":             {old: true, words: mailbox, rang: true},
		"old: an error":              {old: true, words: "wrong number"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 3, to(call))
			w.taker = w.a
			w.answer(before, sendTo(call), Result{Outcome: Refused, Failure: &Failure{Fault: BadAddress, Text: c.words, InVain: c.inVain}})
			w.down(www)
			w.wait(minute)
			if c.old {
				w.keepOnlyWords(c.words)
				w.a.restart()
				w.b.restart()
			}
			w.c.restart()
			w.wait(minute)
			for _, n := range w.nodes {
				got := n.Messages(call, w.now)
				rang := len(got) > 0
				rangOut := rang && got[0].RangOut
				w.expect(rang == c.rang && rangOut == c.rangOut, "%s knows of the messages %+v", n.Node, got)
			}
		})
	}
}

// keepOnlyWords makes the log look as if an older mailer had written it.
func (w *world) keepOnlyWords(answer string) {
	for i, d := range w.deliveries {
		d.InVain = ""
		d.Code = ""
		d.Answer = answer
		w.deliveries[i] = d
		w.delivered[d.Notice] = d
	}
}
