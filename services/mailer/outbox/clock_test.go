package outbox

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// In these stories some messages have the times of a wrong clock, or are very old. Package tests/sim sets the mailers' own clocks.

const day = 24 * hour

// decideAt is decide by a clock that is wrong.
func (w *world) decideAt(wrongBy time.Duration, name string, e events.Event) Event {
	w.now = w.now.Add(wrongBy)
	defer func() { w.now = w.now.Add(-wrongBy) }()
	return w.decide(name, e)
}

// misdateDeliveries changes the times of all deliveries in the log.
func (w *world) misdateDeliveries(by time.Duration) {
	for i := range w.deliveries {
		d := &w.deliveries[i]
		d.Time = d.Time.Add(by)
		w.delivered[d.Notice] = *d
	}
}

// sleep lets a long time pass in which no mailer runs.
func (w *world) sleep(d time.Duration) {
	w.a.kill()
	w.wait(d)
}

// The UP says that it followed the DOWN, so neither needs a correction: not now, and not when the time of the DOWN has come.
func TestUpAfterADownOfAFastClock(t *testing.T) {
	w := newWorld(t, 1)
	w.down(www)
	w.wait(minute)
	w.misdateDeliveries(6 * hour)
	w.a.restart()
	w.wait(minute)
	w.up(www)
	w.wait(7 * hour)
	w.a.restart()
	w.wait(minute)
	w.want(ann, "DOWN www/ssh", "UP www/ssh")
}

// However often a stale message seems to have come last, the corrections end. The log has their number, so a restart doesn't help.
func TestCorrectionsAreLimited(t *testing.T) {
	w := newWorld(t, 2)
	w.down(www)
	opened := w.open[check(www)]
	w.wait(minute)
	w.up(www)
	for range 6 {
		w.wait(minute)
		w.a.restart()
		w.b.restart()
		w.wait(minute)
		w.tell(Delivered{Delivery: sentBy("c", &opened, w.now)})
	}
	w.wait(minute)
	const again = "UP www/ssh (correction)"
	w.want(ann, "DOWN www/ssh", "UP www/ssh", again, again, again)
}

// Escalations, reminders and the end go by when the mailer heard of an outage, if its date can't be right.
func TestOutageOfAWrongClock(t *testing.T) {
	for name, by := range map[string]time.Duration{"hours ahead": 6 * hour, "years ahead": 1000 * day, "1970": time.Unix(60, 0).Sub(noon)} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 1, to(ann), after(5*minute, boss))
			w.remind(30 * minute)
			w.commit(w.decideAt(by, www, events.Opened))
			w.wait(4 * minute)
			w.want(boss)
			w.wait(2 * minute)
			w.want(boss, "DOWN www/ssh")
			w.wait(25 * minute)
			w.commit(w.decideAt(by, www, events.Closed))
			w.wait(minute)
			w.want(ann, "DOWN www/ssh", "STILL DOWN www/ssh", "UP www/ssh")
			w.want(boss, "DOWN www/ssh", "STILL DOWN www/ssh", "UP www/ssh")
		})
	}
}

// The outage that is last in the log is the open one, although an earlier one has a later date.
func TestOutageAfterOneOfAFastClock(t *testing.T) {
	w := newWorld(t, 1)
	w.remind(30 * minute)
	w.commit(w.decideAt(6*hour, www, events.Opened))
	w.wait(minute)
	w.commit(w.decideAt(6*hour, www, events.Closed))
	w.wait(minute)
	w.down(www)
	w.wait(5 * minute)
	w.sleep(7 * hour)
	w.a.restart()
	w.wait(minute)
	w.want(ann, "DOWN www/ssh", "UP www/ssh", "DOWN www/ssh", "STILL DOWN www/ssh")
}

// "Remind me in an hour" means an hour, whatever the clock of the node says on which it was pressed.
func TestRemindMeByAFastClock(t *testing.T) {
	w := newWorld(t, 1)
	w.down(www)
	o, fast := w.open[check(www)], w.now.Add(6*hour)
	w.putRemark(events.Remark{
		ID: events.RemarkID(o.Outage, events.Acknowledged, 1), Outage: o.Outage, Check: o.Check, Kind: events.Acknowledged, Step: 1,
		Time: fast, Ends: fast.Add(hour), By: "ann",
	})
	w.wait(61 * minute)
	w.want(ann, "0s DOWN www/ssh", "1h0m0s STILL DOWN www/ssh")
}

// A record of a wrong clock is tried again soon, and isn't given up at its next failure.
func TestRecordOfAWrongClock(t *testing.T) {
	for name, by := range map[string]time.Duration{"ahead": 6 * hour, "behind": -1000 * day} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 1)
			away := w.serverAway()
			w.down(www)
			w.wait(second)
			for _, f := range w.records {
				r := f.Record
				r.Due, r.Tried, r.Notice.Waited.Since = r.Due.Add(by), r.Tried.Add(by), r.Notice.Waited.Since.Add(by)
			}
			w.a.restart()
			w.wait(30 * second)
			away.end()
			w.wait(2 * minute)
			w.want(ann, "DOWN www/ssh")
		})
	}
}

// An acknowledged outage stays quiet for a year, and its end goes to exactly those who got its beginning.
func TestEndOfAnOldOutage(t *testing.T) {
	for name, end := range map[string]func(*world){
		"without a restart": func(w *world) { w.now = w.now.Add(400 * day); w.wait(minute); w.up(www) },
		"after a restart":   func(w *world) { w.sleep(400 * day); w.a.restart(); w.wait(hour); w.up(www) },
		"before a restart": func(w *world) {
			w.sleep(400 * day)
			w.up(www)
			reading := w.hold(before, every[ReadEvents])
			w.a.restart()
			w.wait(second)
			reading.end()
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 1, to(bob), events.Recipient{Address: "rota/ops"}, after(5*minute, boss), after(hour, hook))
			w.remind(2 * hour)
			w.down(www)
			w.wait(10 * minute)
			w.acknowledge(www)
			w.edit(func(c *events.Contribution) { c.Recipients = []events.Recipient{to(cat), after(hour, hook)} })
			end(w)
			w.wait(minute)
			for _, to := range []string{ann, bob, boss} {
				w.want(to, "DOWN www/ssh", "UP www/ssh")
			}
			w.want(cat)
			w.want(hook)
		})
	}
}

// If the log of deliveries has forgotten the beginning, the end goes to everybody who would have got that.
func TestEndAfterTheDeliveriesHaveExpired(t *testing.T) {
	w := newWorld(t, 1, to(hook), events.Recipient{Address: "rota/ops"}, after(5*minute, boss), after(hour, pager))
	w.down(www)
	w.wait(10 * minute)
	w.acknowledge(www)
	w.sleep(100 * day)
	w.deliveries = nil
	clear(w.delivered)
	w.a.restart()
	w.wait(minute)
	w.up(www)
	w.wait(minute)
	for _, to := range []string{hook, ann, boss} {
		w.want(to, "DOWN www/ssh", "UP www/ssh")
	}
	w.want(bob)
	w.want(pager)
}
