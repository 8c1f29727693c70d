package outbox

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The boss got an earlier outage of the check, but isn't due for this one. Only ann's message about this outage changes.
func TestChangesIgnoreEarlierOutages(t *testing.T) {
	w := newWorld(t, 1, to(ann), after(2*minute, boss))
	w.flap(www, 1, 3*minute)
	w.wait(hour)
	w.down(www)
	w.wait(minute)
	w.acknowledge(www)
	w.want(ann, "DOWN www/ssh", "UP www/ssh", "DOWN www/ssh")
	w.want(boss, "DOWN www/ssh", "UP www/ssh")

	o := w.open[check(www)]
	changes := w.a.Changes([]events.Remark{*w.a.Acknowledged(o.Check, o.Outage)})
	w.expect(len(changes[boss]) == 0, "the boss gets %+v", changes[boss])
	if len(changes[ann]) != 1 {
		t.Fatalf("ann gets %+v, want one change", changes[ann])
	}
	got := changes[ann][0]
	w.expect(!got.Sent.Before(o.Opened), "her message is from %v, before the outage", got.Sent)
	w.expect(!got.Reminded, "she counts as reminded")
}
