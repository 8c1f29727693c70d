package unheard

import (
	"cmp"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The clock doesn't run while an outage waits, and it does afterwards.
func TestAnOutageThatWaits(t *testing.T) {
	for name, c := range map[string]struct {
		wait, stored, delay time.Duration
		want                string
	}{
		"nobody is notified afterwards":        {20 * minute, 20 * minute, 0, "25m0s www"},
		"a delay counts from the end":          {20 * minute, 20 * minute, 7 * minute, "32m0s www"},
		"earlier outages have added up":        {20 * minute, 2 * minute, 0, "7m0s www"},
		"a mailer has stored too late an end":  {20 * minute, 9 * hour, 7 * minute, "32m0s www"},
		"for was removed from the file, since": {0, 20 * minute, 0, "5m0s www"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, after(c.delay, ann))
			w.edit(func(conf *events.Contribution) { conf.Checks[0].For = events.Millis(c.wait) })
			w.down(www)
			w.remark(events.Remark{Kind: events.Suppressed, Cause: events.ByFor, Until: noon.Add(c.stored)})
			w.want(40*minute, c.want)
		})
	}
}

// The gateway is down for 10 s of every four minutes, and www runs every five. The mailers never notify anybody of www.
func TestAParentThatBlipsHidesNoOutage(t *testing.T) {
	for name, c := range map[string]struct {
		delay time.Duration
		blip  func(w *world)
		by    time.Duration // zero: it is never unheard
	}{
		"nobody hears of the parent": {0, func(*world) {}, 13 * minute},
		"and Ann has a delay":        {7 * minute, func(*world) {}, 17 * minute},
		"the parent is silenced": {0, func(w *world) {
			w.Remarked(&events.Remark{Check: gw, Outage: w.events[gw].Outage, Kind: events.Suppressed, Event: events.Opened, Cause: events.BySilence, Time: w.now}, w.now)
		}, 40 * minute},
		"the parent blips with its own parent": {0, func(w *world) {
			w.Remarked(&events.Remark{Check: gw, Outage: w.events[gw].Outage, Kind: events.Suppressed, Event: events.Opened, Cause: events.ByParent, Time: w.now}, w.now)
		}, 13 * minute},
		"Ann hears of each": {0, func(w *world) { w.deliver(gw, ann, events.Sent, "") }, 0},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, after(c.delay, ann))
			w.behindGateway()
			w.edit(func(conf *events.Contribution) {
				conf.Checks[0].Interval = events.Millis(5 * minute)
				conf.Checks[0].For, conf.Checks[1].For = events.Millis(2*minute), events.Millis(2*minute)
			})
			w.down(www)
			w.remark(events.Remark{Kind: events.Suppressed, Cause: events.ByParent})
			for at := time.Duration(0); at < cmp.Or(c.by, hour); at += 4 * minute {
				w.down(gw)
				c.blip(w)
				w.until(at + 10*time.Second)
				w.up(gw)
				w.until(min(at+4*minute, cmp.Or(c.by, hour)))
			}
			if isUnheard := len(w.changes) > 0; isUnheard != (c.by > 0) {
				t.Errorf("the judgements were %q", w.changes)
			}
		})
	}
}
