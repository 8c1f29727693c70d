package phone

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A code has six digits, and a reply has at most ten codes. OK counts only if it is all that the reply says.
func TestReadReply(t *testing.T) {
	for text, want := range map[string]struct {
		codes int
		ok    bool
	}{
		"O.K.":                        {0, true},
		"not OK":                      {0, false},
		"thanks, 12345 or 1234567":    {0, false},
		"123456,654321":               {2, false},
		strings.Repeat("123456 ", 11): {10, false},
	} {
		if codes, ok := ReadReply(text); len(codes) != want.codes || ok != want.ok {
			t.Errorf("%q: got %q, %t", text, codes, ok)
		}
	}
}

func TestOurMessages(t *testing.T) {
	ssh := events.Bundled{Host: "www", Test: "ssh"}
	choices := []Choice{{"111111", "ssh on www"}, {"222222", "ping on gw"}}
	for _, c := range []struct{ got, want string }{
		{WithCode("DOWN ssh on www", "111111"), "DOWN ssh on www. Reply 111111 to acknowledge"},
		{Confirmation([]events.Bundled{ssh}), "Acknowledged ssh on www."},
		{Confirmation([]events.Bundled{ssh, {}, {}}), "Acknowledged ssh on www and 2 more."},
		{Question(choices, "2 messages are open"), "Nothing is acknowledged, because 2 messages are open. Reply 111111 for ssh on www, 222222 for ping on gw."},
	} {
		if c.got != c.want {
			t.Errorf("got %q, want %q", c.got, c.want)
		}
	}
}

func TestReplyMayMeanOnlyAnOpenOutageThatBeganBefore(t *testing.T) {
	before := night.Add(-time.Minute)
	for name, c := range map[string]struct {
		last events.Outage
		want bool
	}{
		"open":                  {events.Outage{Event: events.Opened, Opened: before}, true},
		"closed":                {events.Outage{Event: events.Closed, Opened: before}, false},
		"removed":               {events.Outage{Event: events.Removed, Opened: before}, false},
		"clocks differ":         {events.Outage{Event: events.Opened, Opened: night.Add(30 * time.Second)}, true},
		"began after the reply": {events.Outage{Event: events.Opened, Opened: night.Add(time.Minute)}, false},
		"a clock was far ahead": {events.Outage{Event: events.Opened, Opened: night.AddDate(1, 0, 0)}, true},
	} {
		if got := MayMean(&c.last, night, night.Add(5*time.Minute)); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
