package unheard

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// gw stays down, and no mailer notifies Ann of www. Her delay is two minutes.
func TestAHostThatAnswersIsNotCutOff(t *testing.T) {
	ssh := events.Check{Host: "www", Test: "ssh"}
	blind := events.TroubleKey{Kind: events.TroubleBlind}
	for name, c := range map[string]struct {
		happens func(*world)
		want    []string
	}{
		"ssh is up":       {func(*world) {}, []string{"17m0s www"}},
		"ssh is down":     {func(w *world) { w.down(ssh) }, nil},
		"ssh comes back":  {func(w *world) { w.down(ssh); w.until(5 * minute); w.up(ssh) }, []string{"22m0s www"}},
		"ssh fails later": {func(w *world) { w.until(11 * minute); w.down(ssh); w.deliver(ssh, ann, events.Sent, "") }, []string{"17m0s www"}},
		"ssh may be among the blind checks that aren't listed": {func(w *world) {
			w.Troubled(&events.Trouble{TroubleKey: blind, Event: events.Began, Checks: []events.BlindCheck{{Check: gw}}, Total: 2})
		}, []string{"1h17m0s www"}},
		"only another check is blind": {func(w *world) {
			w.Troubled(&events.Trouble{TroubleKey: blind, Event: events.Began, Checks: []events.BlindCheck{{Check: gw}}, Total: 1})
		}, []string{"17m0s www"}},
		"ssh is blind for a while": {func(w *world) {
			w.Troubled(&events.Trouble{TroubleKey: blind, Event: events.Began, Checks: []events.BlindCheck{{Check: ssh}}})
			w.until(30 * minute)
			w.Troubled(&events.Trouble{TroubleKey: blind, Event: events.Ended, Time: w.now})
		}, []string{"47m0s www"}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, after(2*minute, ann))
			w.behindGateway()
			w.edit(func(c *events.Contribution) {
				c.Checks = append(c.Checks, events.Definition{Check: ssh, Plugin: "ssh", Interval: events.Millis(minute)})
			})
			w.down(gw)
			w.deliver(gw, ann, events.Sent, "")
			w.down(www)
			w.remark(events.Remark{Kind: events.Suppressed, Cause: events.ByParent})
			c.happens(w)
			w.want(2*hour, c.want...)
		})
	}
}

func TestWaitAfterAParentsRecovery(t *testing.T) {
	t.Run("a check waits its for again, and then the delay", func(t *testing.T) {
		w := newWorld(t, after(2*minute, ann))
		w.behindGateway()
		w.edit(func(c *events.Contribution) { c.Checks[0].For = events.Millis(10 * minute) })
		w.down(www)
		w.remark(events.Remark{Kind: events.Suppressed, Cause: events.ByParent})
		w.parentIsDown(20 * minute)
		w.want(hour, "37m0s www")
	})
	t.Run("an alert gets six minutes", func(t *testing.T) {
		w := newWorld(t, to(ann))
		w.behindGateway()
		w.edit(func(c *events.Contribution) { c.Inbound = []events.Inbound{{Name: "prometheus"}} })
		o := w.opening(events.Check{Host: "www", Test: "errors-1a2b"})
		o.Alert = &events.Alert{Title: "Checkout errors"}
		o.ReportedBy = "prometheus"
		w.commit(o)
		w.parentIsDown(5 * minute)
		w.want(hour, "16m0s www")
	})
}
