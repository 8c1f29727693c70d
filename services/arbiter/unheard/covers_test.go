package unheard

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// parentIsDown lets gw fail from now until a time after noon. Somebody hears of that.
func (w *world) parentIsDown(until time.Duration) {
	w.down(gw)
	w.deliver(gw, ann, events.Sent, "")
	w.until(until)
	w.up(gw)
}

// The check runs every five minutes and takes half a minute. Ann is notified after a delay.
func TestWhenACoverEnds(t *testing.T) {
	byParent := events.Remark{Kind: events.Suppressed, Cause: events.ByParent}
	until := func(cause events.Cause, end time.Duration) events.Remark {
		return events.Remark{Kind: events.Suppressed, Cause: cause, Until: noon.Add(end)}
	}
	for name, c := range map[string]struct {
		delay   time.Duration
		happens func(*world)
		want    string
	}{
		"after its parent, the check runs once more": {0, func(w *world) { w.parentIsDown(minute) }, "11m30s www"},
		"also if the parent failed later, but a mailer waited for it": {4 * minute, func(w *world) {
			w.until(3 * minute)
			w.remark(byParent)
			w.parentIsDown(4 * minute)
		}, "14m30s www"},
		"but not if a notification has failed": {0, func(w *world) {
			w.deliver(www, ann, events.Failed, "550 no such user")
			w.parentIsDown(minute)
		}, "6m0s www"},
		"nor if somebody was due before the parent failed": {0, func(w *world) {
			w.until(30 * time.Second)
			w.parentIsDown(minute)
		}, "5m35s www"},
		"a delay counts from the parent's recovery": {7 * minute, func(w *world) {
			w.remark(byParent)
			w.parentIsDown(minute)
		}, "13m0s www"},
		"but not if a silence suppressed the notification": {7 * minute, func(w *world) {
			w.silence(0, minute)
			w.remark(until(events.BySilence, minute))
			w.until(3 * minute)
			w.parentIsDown(4 * minute)
		}, "13m0s www"},
		"a delay counts from the removal of a silence": {7 * minute, func(w *world) {
			w.silence(0, minute)
			w.remark(until(events.BySilence, 9*hour))
		}, "13m0s www"},
		"also if flapping takes over from the silence": {7 * minute, func(w *world) {
			w.silence(0, minute)
			w.remark(until(events.BySilence, minute))
			w.until(minute)
			w.remark(events.Remark{Kind: events.Suppressed, Cause: events.ByFlapping, Step: 2, Until: noon.Add(5 * minute)})
		}, "13m0s www"},
		"maintenance was removed":       {0, func(w *world) { w.remark(until(events.ByMaintenance, 9*hour)) }, "5m0s www"},
		"a reminder without a flapping": {0, func(w *world) { w.remark(events.Remark{Kind: events.Reminded}) }, "5m0s www"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, after(c.delay, ann))
			w.behindGateway()
			w.edit(func(c *events.Contribution) {
				c.Checks[0].Interval = events.Millis(5 * minute)
				c.Checks[0].Timeout = events.Millis(30 * time.Second)
			})
			w.down(www)
			c.happens(w)
			w.want(15*minute, c.want)
		})
	}
}

// A check that runs each minute may be found down two minutes after its parent, and still have failed with it.
func TestACheckFailsSoonAfterItsParent(t *testing.T) {
	for later, want := range map[time.Duration][]string{2 * minute: nil, 2*minute + step: {"7m5s www"}} {
		w := newWorld(t, to(ann))
		w.behindGateway()
		w.down(gw)
		w.deliver(gw, ann, events.Sent, "")
		w.until(later)
		w.down(www)
		w.want(10*minute, want...)
	}
}

// A host without a ping is down if all its checks are. An edit may give it another check.
func TestAParentWithoutAPing(t *testing.T) {
	ssh, smtp := events.Check{Host: "gw", Test: "ssh"}, events.Check{Host: "gw", Test: "smtp"}
	w := newWorld(t, to(ann))
	w.behindGateway()
	w.edit(func(c *events.Contribution) { c.Checks[1].Check = ssh })
	w.down(ssh)
	w.deliver(ssh, ann, events.Sent, "")
	w.down(www)
	w.until(10 * minute)
	w.edit(func(c *events.Contribution) {
		c.Checks = append(c.Checks, events.Definition{Check: smtp})
	})
	w.want(20*minute, "15m0s www")
}
