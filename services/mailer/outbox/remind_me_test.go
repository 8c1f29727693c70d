package outbox

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// acknowledgeFor stores an acknowledgement of www that ends by itself, or with 0 one that doesn't.
func (w *world) acknowledgeFor(step int, d time.Duration) {
	o := w.open[check(www)]
	r := events.Remark{ID: events.RemarkID(o.Outage, events.Acknowledged, step), Outage: o.Outage, Check: o.Check, Kind: events.Acknowledged, Step: step, Time: w.now, By: "ann"}
	if d > 0 {
		r.Ends = w.now.Add(d)
	}
	w.putRemark(r)
	w.run()
}

// Five minutes into an outage ann asks to be reminded in an hour. The check has no reminders, and the boss is due after 15 minutes.
func TestRemindMe(t *testing.T) {
	const down, reminded, escalated = "0s DOWN www/ssh", "1h5m0s STILL DOWN www/ssh", "1h20m0s DOWN www/ssh"
	for _, c := range []struct {
		name      string
		halfway   func(w *world)
		ann, boss []string
	}{
		{"she is reminded once, and delays count from then", func(*world) {}, []string{down, reminded}, []string{escalated}},
		{"two mailers die", func(w *world) { w.a.kill(); w.b.kill() }, []string{down, reminded}, []string{escalated}},
		{"all restart", func(w *world) { w.a.restart(); w.b.restart(); w.c.restart() }, []string{down, reminded}, []string{escalated}},
		{"she acknowledges it for good", func(w *world) { w.acknowledgeFor(2, 0) }, []string{down}, nil},
		{
			"she asks again", func(w *world) { w.acknowledgeFor(2, hour) },
			[]string{down, "1h35m0s STILL DOWN www/ssh"},
			[]string{"1h50m0s DOWN www/ssh"},
		},
		{"she undoes it", func(w *world) { w.remark(www, events.Unacknowledged) }, []string{down}, []string{"35m0s DOWN www/ssh"}},
		{"it recovers", func(w *world) { w.up(www) }, []string{down, "UP www/ssh"}, nil},
		{
			"a silence outlasts the hour", func(w *world) { w.silence("www", 35*minute, 2*hour) },
			[]string{down, "2h0m0s STILL DOWN www/ssh"},
			[]string{"2h15m0s DOWN www/ssh"},
		},
		{
			"there is no majority at the end", func(w *world) { w.noMajority = true; w.wait(hour); w.majorityIsBack() },
			[]string{down, "STILL DOWN www/ssh"},
			[]string{"DOWN www/ssh"},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newWorld(t, 3, to(ann), after(15*minute, boss))
			w.down(www)
			w.wait(5 * minute)
			w.acknowledgeFor(1, hour)
			w.wait(30 * minute)
			c.halfway(w)
			w.wait(5 * hour)
			w.want(ann, c.ann...)
			w.want(boss, c.boss...)
		})
	}
}

// She may ask again after each reminder, and the usual reminders count from the last one.
func TestRemindMeTwice(t *testing.T) {
	w := newWorld(t, 2, to(ann))
	w.remind(4 * hour)
	w.down(www)
	for step := range 2 {
		w.wait(5 * minute)
		w.acknowledgeFor(step+1, hour)
		w.wait(hour)
	}
	w.wait(5 * hour)
	w.want(ann, "DOWN www/ssh", "1h5m0s STILL DOWN www/ssh", "2h10m0s STILL DOWN www/ssh", "6h10m0s STILL DOWN www/ssh")
}

// An incident manager can't take an acknowledgement back, so it hears only of one that is for good.
func TestRemindMeLeavesIncidentsOpen(t *testing.T) {
	w := newWorld(t, 2, to(pager))
	w.down(www)
	w.acknowledgeFor(1, hour)
	w.wait(30 * minute)
	w.acknowledgeFor(2, 0)
	w.wait(2 * hour)
	w.want(pager, "DOWN www/ssh", "30m0s ACKNOWLEDGED www/ssh")
}
