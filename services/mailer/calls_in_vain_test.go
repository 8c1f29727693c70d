package mailer

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone/twiliotest"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// TestFailedCallSaysWhetherItRangInVain: the stored delivery has the field, and also the words that older mailers read.
func TestFailedCallSaysWhetherItRangInVain(t *testing.T) {
	const wrongNumber = 21211
	for name, c := range map[string]struct {
		status       string
		refusal      int
		field, words string
	}{
		"nobody answers":               {status: "no-answer", field: "unanswered", words: "nobody answered the call"},
		"the line is busy":             {status: "busy", field: "unanswered", words: "was declined, or the line was busy"},
		"a mailbox answers":            {status: "completed", field: "unacknowledged", words: "but nobody acknowledged it"},
		"it doesn't get through":       {status: "failed", field: "no", words: "did not get through"},
		"Twilio's error has our words": {refusal: wrongNumber, field: "no", words: "nobody answered the call"},
	} {
		t.Run(name, func(t *testing.T) {
			faketime.Test(t, func(t *testing.T) {
				n := newNight(t, "call/ann")
				n.With(func(s *twiliotest.State) {
					s.Outcome = c.status
					s.Refusal = c.refusal
					s.Reason = c.words
				})
				n.start("mailer-1")
				o, _ := n.down("www.example.com", 0)
				d := n.recorded(o, events.Opened)
				if d.Outcome != events.Failed || d.InVain != c.field || !strings.Contains(d.Answer, c.words) {
					t.Errorf("recorded %+v; want %q and %q", d, c.field, c.words)
				}
				if want := c.field != "no"; delivery.Missed(&d) != want {
					t.Errorf("the call counts as missed: %v; want %v", !want, want)
				}
			})
		})
	}
}
