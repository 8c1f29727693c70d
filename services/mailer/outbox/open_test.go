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

// A prober that is gone still counts, until it is forgotten.
func TestKnowsOtherNodes(t *testing.T) {
	w := newWorld(t, 1)
	w.expect(!w.a.KnowsOtherNodes(), "a single node knows others")
	w.tell(Present{Node: "x", Leaving: true})
	w.wait(10 * minute)
	w.expect(w.a.KnowsOtherNodes(), "a prober that was just stopped doesn't count")
	w.commit(w.trouble(events.Began, 1))
	w.wait(30 * minute)
	w.restartAll()
	w.wait(minute)
	w.expect(w.a.KnowsOtherNodes(), "a prober that is missed doesn't count")
	w.commit(w.trouble(events.Ended, 2))
	w.wait(minute)
	w.expect(!w.a.KnowsOtherNodes(), "a prober that was forgotten counts")
}
