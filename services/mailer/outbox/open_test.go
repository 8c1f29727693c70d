package outbox

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A button is not for outages whose notifications wait for a delay, or in a storm's pause.
func TestOpenKnowsWhatWasSent(t *testing.T) {
	w := newWorld(t, 3, to(ann), after(30*minute, boss))
	for _, name := range w.many(12, "h%d/ssh") {
		w.down(name)
	}
	for _, recipient := range []string{ann, boss} {
		got := map[string]bool{}
		for _, m := range w.mails(recipient) {
			for _, i := range m.Items {
				got[i.Outage.Outage] = true
			}
		}
		open := w.a.Open(recipient, events.Check{})
		w.expect(len(got) < len(open), "nothing waits for %s", recipient)
		for _, x := range open {
			w.expect(got[x.Outage] == (x.Escalates && !x.Held), "%s: %+v", recipient, x)
		}
	}
}
