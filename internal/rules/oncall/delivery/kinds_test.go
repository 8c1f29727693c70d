package delivery

import (
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Each delivery is of the kinds that its case lists, and of no other.
func TestKindsByOldWordsAndNonsense(t *testing.T) {
	const (
		mail, call, sms = "ann@example.com", "call/ann", "twilio/ann"
		rangOut         = "nobody answered the call at 03:00:00 UTC"
		byTurn          = "notified without a majority by fra"
		overtaken       = "not sent separately: another notification said that it had ended"
	)
	end := func(d events.Delivery) events.Delivery {
		d.Event = events.Closed
		return d
	}
	kinds := map[string]func(*events.Delivery) bool{
		"ByTurn": ByTurn, "Missed": Missed, "Needless": Needless, "NoCall": NoCall, "Overtaken": Overtaken, "Reached": Reached,
		"TakesBack": TakesBack, "ToRemoved": ToRemoved, "Undelivered": Undelivered,
	}
	for name, c := range map[string]struct {
		events.Delivery
		want string
	}{
		"a mail":                         {down(mail, events.Sent, "250 OK"), "Reached"},
		"a refused mail":                 {down(mail, events.Failed, "550 no such user"), ""},
		"a mail to somebody who is gone": {down(mail, events.Failed, "the recipient was removed from the configuration"), "ToRemoved"},
		"a needless mail":                {down(mail, events.Sent, "not sent separately: it had ended by then"), "Needless"},
		"a mail that its end overtook":   {down(mail, events.Sent, overtaken), "Needless Overtaken Reached"},
		"a mail of an end, by turn":      {end(down(mail, events.Sent, byTurn)), "ByTurn Reached"},
		"a program with a call's words":  {down("pager/ann", events.Failed, rangOut), ""},

		"a call by turn":               {down(call, events.Sent, byTurn), "ByTurn Reached"},
		"no phone rings for an end":    {end(down(call, events.Sent, phone.NoCall)), "NoCall"},
		"nor for an end by turn":       {end(down(call, events.Sent, byTurn)), "ByTurn NoCall"},
		"a call that its end overtook": {down(call, events.Sent, overtaken), "Needless NoCall Overtaken"},
		"a call that rang out":         {down(call, events.Failed, rangOut), "Missed Reached TakesBack"},
		"a round that didn't ring":     {down(call, events.Failed, phone.NoRepetition), "Missed TakesBack"},
		"a call that Twilio refused":   {down(call, events.Failed, "the number is refused"), ""},

		"an SMS that failed later":   {down(sms, events.Failed, phone.NeverLeft), "TakesBack Undelivered"},
		"an SMS that Twilio refused": {down(sms, events.Failed, "the number is refused"), ""},
	} {
		garbled := c.Delivery
		SetAnswer(&garbled, Answer{CodeOf(&c.Delivery), "nonsense"})
		SetInVain(&garbled, InVain(&c.Delivery))
		if Heard(&garbled) != Heard(&c.Delivery) {
			t.Errorf("%s: Heard rests on the words", name)
		}
		var got []string
		for kind, is := range kinds {
			if is(&garbled) != is(&c.Delivery) {
				t.Errorf("%s: %s rests on the words", name, kind)
			}
			if is(&c.Delivery) {
				got = append(got, kind)
			}
		}
		slices.Sort(got)
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
