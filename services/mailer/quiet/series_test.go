package quiet

import (
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// People hear again of a flapping check when its delays have started anew, and five minutes of outages have added up since.
func TestCrashLoopIsNewsAgainAfterARecoveryOrRemindMe(t *testing.T) {
	t.Parallel()
	remindMe := func(w *world) {
		w.down("www/ssh")
		o := w.opened[check("www/ssh")]
		w.books[0].Remark(events.Remark{
			ID: events.RemarkID(o.Outage, events.Acknowledged, 1), Outage: o.Outage, Check: o.Check, Kind: events.Acknowledged, Step: 1,
			Time: w.now, Ends: w.now.Add(4 * minute), By: "ann",
		})
		w.wait(minute)
		w.up("www/ssh")
		w.wait(minute)
	}
	for name, c := range map[string]struct {
		happens func(*world)
		want    []string
	}{
		"a pause":    {func(w *world) { w.wait(minute) }, nil},
		"a recovery": {func(w *world) { w.wait(10 * minute) }, []string{"12:30 FLAPPING www/ssh"}},
		"Remind me":  {remindMe, []string{"12:24 FLAPPING www/ssh"}},
	} {
		w := newWorld(t, checks("www/ssh"), 1)
		w.flap(FlapsAfter + 1)
		w.told = nil
		c.happens(w)
		w.flap(10)
		got := slices.DeleteFunc(w.told, func(line string) bool { return !strings.Contains(line, "FLAPPING") })
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
