package backtester

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

func (p *past) world() *world {
	return newWorld(usual, &p.History, timeless(p.catalog(), noon, p.Until))
}

// A task that the mailer gives back returns once, after its delay, and never at once: the clock of the backtest would stand still.
func TestATaskReturnsAfterItsDelay(t *testing.T) {
	for delay, want := range map[time.Duration]time.Duration{minute: minute, 0: time.Millisecond} {
		w := newPast(to(ann)).world()
		w.enqueue(&events.Notice{ID: "n"})
		w.agenda.take()()
		back := outbox.GiveBack{Task: w.queue["n"].ID, Delay: delay}
		w.giveBack(back)
		w.giveBack(back)
		if got := w.agenda.next().Sub(w.now); got != want {
			t.Errorf("given back for %v: it returns after %v, want %v", delay, got, want)
		}
		w.agenda.take()()
		if !w.agenda.next().IsZero() {
			t.Errorf("given back for %v: it returns twice", delay)
		}
	}
}

// The mailer of a backtest finds the first delivery of each notice, as a real one does, so that it doesn't notify anybody twice.
func TestTheFirstDeliveryIsFound(t *testing.T) {
	p := newPast(to(ann))
	outage := p.down(www, 0, open)
	w := p.world()
	all := []events.Delivery{{Outage: outage, Notice: "n"}, {Outage: outage, Notice: "n"}, {Outage: "unknown", Notice: "other"}}
	w.record(all)
	found := w.find([]string{"n", "other"})
	if found[0].Delivery != &all[0] || found[1].Delivery != nil {
		t.Errorf("got %+v, want only the first delivery", found)
	}
}

// A backtest of a long history doesn't keep every delivery in memory, but only those of open and recent outages.
func TestDeliveriesOfOldOutagesAreForgotten(t *testing.T) {
	for name, c := range map[string]struct {
		ends time.Duration
		kept bool
	}{
		"it is still open":    {open, true},
		"it ended yesterday":  {9 * day, true},
		"it ended a week ago": {3 * day, false},
	} {
		p := newPast(to(ann))
		p.down(www, 0, c.ends)
		w := p.world()
		if err := w.play(always); err != nil {
			t.Fatal(err)
		}
		if kept := len(w.delivered) > 0; kept != c.kept {
			t.Errorf("%s: %d deliveries are kept", name, len(w.delivered))
		}
	}
}
