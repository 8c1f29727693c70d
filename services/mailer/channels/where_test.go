package channels

import (
	"fmt"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// TestWhere: every channel shows where the check breaks.
func TestWhere(t *testing.T) {
	each(t, func(t *testing.T, channel string, m *inbox, s Settings) {
		const where = "Nothing on this host answers"
		n := opened(channel)
		n.Where, n.Text = &events.Where{Kind: events.WhereHost, Text: where}, strings.Replace(n.Text, "\n\n", "\nWhere it breaks: "+where+"\n\n", 1)
		n.Text += strings.Repeat("a long output\n", 5000)
		bodies := &[]string{}
		if trials[channel].each { // The mock of an incident manager keeps only the title.
			bodies = record(m, nil)
		}
		if _, f := Send(t.Context(), channel, s, n); f != nil {
			t.Fatal(f)
		}
		if got := fmt.Sprint(m.all(), *bodies); !strings.Contains(got, where) {
			t.Errorf("got %.500s", got)
		}
	})
}

// TestWhereInSMS: the sentence never costs a second part, and never reads as if an outage that is over went on.
func TestWhereInSMS(t *testing.T) {
	const title = "DOWN ssh on www.example.com (2 of 3 nodes). Reply 481516 to acknowledge"
	room := 160 - len(title+". ")
	for _, c := range []struct {
		where      string
		ends, fits bool
	}{
		{strings.Repeat("x", room), false, true},
		{strings.Repeat("x", room+1), false, false},
		{"Only 192.0.2.7 fails; 192.0.2.8 answers.", false, true},
		{"東京 gets through.", false, false},
		{"Nothing answers.", true, false},
	} {
		n := notification("twilio", "1", "opened", "DOWN", c.ends)
		n.Title, n.Where = title, &events.Where{Text: c.where}
		want := title
		if c.fits {
			want += ". " + c.where
		}
		if got := (&call{Notification: n}).sms(); got != want {
			t.Errorf("%q, want %q", got, want)
		}
	}
}
