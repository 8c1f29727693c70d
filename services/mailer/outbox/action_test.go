package outbox

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// wantActions checks which tests the one link of each message to a recipient acknowledges, in a mail and in a channel.
func (w *world) wantActions(recipient string, want ...string) {
	w.t.Helper()
	const address = "https://monitor.example.com/ack/"
	var got []string
	for _, m := range w.inbox {
		if m.Items[0].Recipient != recipient {
			continue
		}
		o := letter.Options{Now: m.at, Host: m.Host, Page: "https://monitor.example.com", Answer: func(all ...events.Notice) string {
			var tests []string
			for _, n := range all {
				w.expect(n.Outage.Outage == w.open[n.Outage.Check].Outage && n.Recipient == recipient, "a link for %+v", n)
				tests = append(tests, n.Outage.Test)
			}
			slices.Sort(tests)
			return strings.Join(tests, "+")
		}}
		l, n := letter.WriteGroup(m.Items, o), letter.Notify(m.Items, o, nil)
		_, token, _ := strings.Cut(l.Text, address)
		token, _, _ = strings.Cut(token, "\n")
		w.expect(strings.Count(l.Text, address) == 1 && strings.Contains(n.Text, address+token+"\n"), "the links in\n%s\n%s", l.Text, n.Text)
		w.expect(n.Answer == token || n.Answer == "" && n.Subjects[0].Answer == token, "the button is for %q, the link for %q", n.Answer, token)
		got = append(got, token)
	}
	w.expect(slices.Equal(got, want), "the links of %s acknowledge %q, want %q", recipient, got, want)
}

// One press stops the escalation of all outages that a message names, also of those that an earlier message was about.
func TestOneActionForAHost(t *testing.T) {
	for _, c := range []struct {
		name      string
		checks    int
		meanwhile func(w *world)
		ann, boss []string
	}{
		{"two checks", 2, func(*world) {}, []string{"1", "1+2"}, []string{"1+2", "1+2"}},
		{"three checks", 3, func(*world) {}, []string{"1", "1+2+3"}, []string{"1+2+3", "1+2+3"}},
		{"the first is acknowledged", 3, func(w *world) { w.acknowledge("h/1") }, []string{"1", "2+3"}, []string{"2+3"}},
		{"only one is left", 2, func(w *world) { w.acknowledge("h/1") }, []string{"1", "2"}, []string{"2"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, 3, to(ann), after(5*minute, boss))
			w.failOneByOne(w.many(c.checks, "h/%d"))
			c.meanwhile(w)
			w.wait(10 * minute)
			w.wantActions(ann, c.ann...)
			w.wantActions(boss, c.boss...)
		})
	}
}

// An outage that begins later is sent at once, but isn't the first news of its host. Some channels get each outage at once.
func TestOneActionForALaterOutage(t *testing.T) {
	for recipient, apart := range map[string]time.Duration{ann: 5 * minute, pager: second} {
		t.Run(recipient, func(t *testing.T) {
			w := newWorld(t, 3, to(recipient))
			for _, name := range w.many(2, "h/%d") {
				w.down(name)
				w.wait(apart)
			}
			w.wait(minute)
			w.wantActions(recipient, "1", "1+2")
		})
	}
}

// A retry isn't the first news of its host either: other outages may have been sent meanwhile.
func TestOneActionInARetry(t *testing.T) {
	w := newWorld(t, 2)
	away := w.serverAway()
	for _, name := range w.many(2, "h/%d") {
		w.down(name)
		w.wait(minute)
	}
	away.end()
	w.wait(2 * minute)
	w.wantActions(ann, "1+2", "1+2")
}
