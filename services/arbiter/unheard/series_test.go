package unheard

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// crashes lets www be down for 40 s of each minute, up to a time after noon. each runs at the beginning of every outage.
func (w *world) crashes(until time.Duration, each ...func()) {
	for at := w.now.Sub(noon); at < until; at += minute {
		w.down(www)
		for _, do := range each {
			do()
		}
		w.until(at + 40*time.Second)
		w.up(www)
		w.until(at + minute)
	}
}

func (w *world) suppressFor(cause events.Cause, d time.Duration) {
	w.remark(events.Remark{Kind: events.Suppressed, Cause: cause, Until: w.now.Add(d)})
}

func TestCrashLoopIsUnheardUntil(t *testing.T) {
	for name, c := range map[string]struct {
		happens func(*world)
		want    []string
	}{
		"it has been up for five minutes": {func(*world) {}, []string{"34m40s"}},
		"it is acknowledged in a pause": {func(w *world) {
			w.remark(events.Remark{Kind: events.Acknowledged})
			w.until(31 * minute)
			w.crashes(hour)
		}, []string{"30m0s"}},
		"its first outage is acknowledged": {func(w *world) {
			w.Remarked(&events.Remark{Check: www, Outage: "o0", Kind: events.Acknowledged, Step: 1, Time: w.now}, w.now)
			w.crashes(hour)
		}, []string{"30m0s"}},
		"after that, a long outage counts alone": {func(w *world) {
			w.remark(events.Remark{Kind: events.Acknowledged})
			w.crashes(40 * minute)
			w.down(www)
			w.until(50 * minute)
			w.up(www)
		}, []string{"30m0s", "44m55s www", "50m0s"}},
		"remind me": {func(w *world) {
			w.remark(events.Remark{Kind: events.Acknowledged, Ends: noon.Add(40 * minute)})
			w.crashes(hour)
		}, []string{"30m0s", "47m15s www"}},
		"it is silenced in a pause":    {func(w *world) { w.silence(30*minute, hour) }, []string{"30m0s"}},
		"a message arrives in a pause": {func(w *world) { w.deliver(www, ann, events.Sent, "") }, []string{"30m0s"}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, to(ann))
			w.crashes(20 * minute)
			keys := slices.Collect(maps.Keys(w.last.Problems()))
			w.crashes(30 * minute)
			w.says("www/http is down again and again")
			if _, same := w.last.Problems()[keys[0]]; !same || !w.Watches() {
				t.Errorf("it is still the same problem: %t; the logs are read: %t", same, w.Watches())
			}
			c.happens(w)
			w.want(hour, append([]string{"7m20s www"}, c.want...)...)
		})
	}
}

func TestDelaysAddUpBeforeTheFiveMinutes(t *testing.T) {
	w := newWorld(t, after(10*minute, ann))
	w.crashes(30 * minute)
	w.want(30*minute, "22m25s www")
}

func TestRestartsThatAreNotUnheard(t *testing.T) {
	for name, happens := range map[string]func(*world){
		"each is heard": func(w *world) {
			w.crashes(hour, func() { w.until(w.now.Sub(noon) + 30*time.Second); w.deliver(www, ann, events.Sent, "") })
		},
		"the flapping is heard": func(w *world) {
			w.flapped(events.Sent, "", w.now)
			w.crashes(2*hour, func() { w.until(w.now.Sub(noon) + step); w.suppressFor(events.ByFlapping, 5*minute) })
		},
		"each is too short": func(w *world) {
			w.edit(func(c *events.Contribution) { c.Checks[0].For = events.Millis(minute) })
			w.crashes(2*hour, func() { w.until(w.now.Sub(noon) + step); w.suppressFor(events.ByFor, minute) })
		},
		"most are silenced":    func(w *world) { w.silence(minute, 30*minute); w.crashes(35 * minute) },
		"it was up in between": func(w *world) { w.crashes(6 * minute); w.until(11 * minute); w.crashes(17 * minute) },
		"a node starts after the acknowledgement": func(w *world) {
			w.crashes(minute, func() { w.Witness = New(); w.now = w.now.Add(step); w.edit(func(*events.Contribution) {}) })
			w.Remarked(&events.Remark{Check: www, Outage: "unknown", Kind: events.Acknowledged, Step: 1, Time: noon.Add(-2 * hour)}, w.now)
			w.crashes(hour)
		},
		"an older node takes part": func(w *world) {
			w.crashes(6 * minute)
			o := w.opening(www)
			o.Format = 6
			w.commit(o)
			w.until(10 * minute)
			w.up(www)
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, to(ann))
			happens(w)
			w.want(3 * hour)
		})
	}
}

func TestAnAcknowledgementEndsWithItsSeries(t *testing.T) {
	w := newWorld(t, to(ann))
	w.crashes(minute)
	w.remark(events.Remark{Kind: events.Acknowledged})
	w.until(10 * minute)
	w.crashes(20 * minute)
	w.want(25*hour, "17m20s www", "24m40s")
	if len(w.answers)+len(w.stories) > 0 {
		t.Errorf("it still has %v and %v", w.answers, w.stories)
	}
}

// Ann has heard of the flapping. The notification that it stays down is lost.
func TestLastingOutageAfterFlapping(t *testing.T) {
	w := newWorld(t, after(3*minute, ann))
	w.flapped(events.Sent, "", w.now)
	w.down(www)
	w.suppressFor(events.ByFlapping, 5*minute)
	w.want(hour, "10m0s www")
}

func TestSecondCrashLoopNeedsItsOwnNews(t *testing.T) {
	w := newWorld(t, to(ann))
	w.flapped(events.Sent, "", w.now)
	w.until(20 * minute)
	flaps := func() { w.suppressFor(events.ByFlapping, 5*minute) }
	w.crashes(40*minute, flaps)
	w.flapped(events.Sent, "", w.now)
	w.crashes(hour, flaps)
	w.want(hour, "35m15s www", "40m0s")
}

func TestACallAboutAnEarlierSeriesIsNoFirstRound(t *testing.T) {
	w := newWorld(t, after(10*minute, callAnn), to(chat))
	w.Acknowledgeable([]string{callAnn})
	w.flapped(events.Sent, "", w.now)
	w.Delivered(&events.Delivery{
		Notice: "call", Outage: "earlier", Remark: events.RemarkID("earliest", events.Flapping, 1), Event: events.Opened, Check: www,
		Recipient: callAnn, Outcome: events.Failed, Answer: "nobody answered the call", Time: w.now,
	}, w.now)
	w.until(20 * minute)
	w.down(www)
	w.suppressFor(events.ByFlapping, 5*minute)
	w.until(25 * minute)
	w.remark(events.Remark{Kind: events.Reminded})
	w.deliver(www, chat, events.Sent, "")
	w.want(29 * minute)
}

func TestAnAcknowledgementEndsAfterADay(t *testing.T) {
	w := newWorld(t, to(ann))
	w.until(minute)
	w.crashes(2 * minute)
	w.remark(events.Remark{Kind: events.Acknowledged})
	w.crashes(25 * hour)
	w.want(25*hour, "24h9m15s www")
}
