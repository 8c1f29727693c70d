package outbox

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const bobsPhone = "call/bob"

// silenceCall lets www fail. Ann presses "Remind me" just as Bob's call is due, after two minutes, so his phone doesn't ring.
func (w *world) silenceCall() {
	silent := w.answer(before, func(a Action) bool {
		return sendTo(bobsPhone)(a) && a.(Send).Items[0].Acknowledged != nil
	}, Result{Outcome: Done, Code: delivery.CodeNoCall, Answer: phone.NoCall})
	w.down(www)
	w.wait(minute)
	queued := w.hold(before, every[Queue])
	w.wait(minute + second)
	w.acknowledgeFor(1, hour)
	queued.end()
	w.wait(10 * second)
	w.expect(silent.hits == 1, "%d calls have stayed silent", silent.hits)
}

// A call that has stayed silent is made up for, once.
func TestSilentCallWhileFlapping(t *testing.T) {
	for name, c := range map[string]struct {
		then func(*world)
		want []string
	}{
		"it stays down":     {func(w *world) { w.wait(3 * hour) }, []string{"STILL DOWN www/ssh"}},
		"it keeps crashing": {func(w *world) { w.up(www); w.crash(120) }, []string{"FLAPPING www/ssh"}},
		"it recovers":       {func(w *world) { w.up(www); w.wait(3 * hour) }, []string{"STEADY www/ssh"}},
		"it fails now and then": {
			func(w *world) {
				for range 12 {
					w.up(www)
					w.wait(6 * minute)
					w.a.restart()
					w.down(www)
					w.wait(4 * minute)
				}
			},
			[]string{"FLAPPING www/ssh"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 2, to(ann), after(2*minute, bobsPhone))
			w.flap(www, 4, 10*second)
			w.wait(6 * minute)
			w.silenceCall()
			c.then(w)
			w.want(bobsPhone, c.want...)
		})
	}
}

func TestSilentCallRingsAfterUndoing(t *testing.T) {
	w := newWorld(t, 2, to(ann), after(2*minute, bobsPhone))
	w.silenceCall()
	w.remark(www, events.Unacknowledged)
	w.wait(3 * hour)
	w.want(bobsPhone, "STILL DOWN www/ssh")
}
