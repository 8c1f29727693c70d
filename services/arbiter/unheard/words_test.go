package unheard

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestReasons(t *testing.T) {
	flapping := events.Remark{Kind: events.Suppressed, Cause: events.ByFlapping, Until: noon.Add(hour)}
	const notAccepted = "no notification to ann@example.com has been accepted"
	for name, c := range map[string]struct {
		happens func(*world)
		want    string
	}{
		"nothing has happened": {func(*world) {}, notAccepted},
		"it is flapping":       {func(w *world) { w.remark(flapping) }, "it is flapping, and the notification about that has reached nobody"},
		"it was flapping": {func(w *world) {
			w.remark(events.Remark{Kind: events.Suppressed, Cause: events.ByFlapping, Until: noon.Add(minute)})
		}, notAccepted},
		"a silence was removed": {func(w *world) {
			w.remark(events.Remark{Kind: events.Suppressed, Cause: events.BySilence, Until: noon.Add(hour)})
		}, notAccepted},
		"a webhook has failed": {func(w *world) { w.deliver(www, hook, events.Failed, "") }, "the notification to webhook/log has failed (no reason is known)"},
		"the last failure of an address": {func(w *world) {
			w.deliver(www, ann, events.Failed, "451 try later")
			w.until(minute)
			reminder := events.Delivery{Notice: "reminder", Outage: w.events[www].Outage, Event: events.Opened, Check: www, Recipient: ann, Time: w.now}
			reminder.Outcome, reminder.Answer = events.Failed, "550 no such user"
			w.Delivered(&reminder, w.now)
		}, "the notification to ann@example.com has failed (550 no such user)"},
		"three recipients are named": {func(w *world) {
			w.edit(func(c *events.Contribution) { c.Recipients = []events.Recipient{to("a@x"), to("b@x"), to("c@x")} })
		}, "no notification to a@x, b@x, c@x has been accepted"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, to(ann), to(hook))
			w.down(www)
			c.happens(w)
			w.until(6 * minute)
			w.says("is down: "+c.want+"\n", "; to see what was tried: dmonitor why www/http")
		})
	}
}

// The oldest outage comes first, and a few outages need no count.
func TestEachOfAFewOutagesIsAProblem(t *testing.T) {
	w := newWorld(t, to(ann))
	w.down(www)
	w.until(minute)
	w.down(gw)
	w.want(7*minute, "5m0s www", "6m0s www gw")
	all := w.last.Problems()
	var got []string
	for _, key := range slices.Sorted(maps.Keys(all)) {
		got = append(got, all[key].Text)
	}
	const text = "nobody has heard that %s is down: no notification to ann@example.com has been accepted"
	if want := fmt.Sprintf(text+"; "+text, www, gw); strings.Join(got, "; ") != want {
		t.Errorf("got %q", got)
	}
}
