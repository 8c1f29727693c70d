package outbox

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment/momenttest"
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

// The DOWN of an open outage has had all its corrections. The UP of an earlier one would stay the last message, so it waits for the end.
func TestOldEndWaitsWhenCorrectionsAreUsedUp(t *testing.T) {
	w := newWorld(t, 1, to(pager))
	w.down(www)
	earlier := w.open[check(www)]
	w.wait(minute)
	w.up(www)
	w.wait(10 * minute)
	w.down(www)
	sentAgain := func(e events.Event) {
		w.wait(minute)
		d := w.delivered[events.NoticeID(earlier.Outage, e, pager)]
		d.By = "c"
		d.Time = w.now
		w.tell(Delivered{Delivery: d})
		w.wait(minute)
	}
	for range mostCorrections {
		sentAgain(events.Closed)
	}
	sentAgain(events.Opened)
	const again = "DOWN www/ssh (correction)"
	whileDown := []string{"DOWN www/ssh", "UP www/ssh", "DOWN www/ssh", again, again, again}
	w.want(pager, whileDown...)
	w.up(www)
	w.wait(minute)
	w.want(pager, append(whileDown, "UP www/ssh", "UP www/ssh (correction)")...)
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

// Two mailers whose clocks differ try a notice in turn. It doesn't age by that, so it arrives when the server is back.
func TestRetriesBetweenTwoClocks(t *testing.T) {
	for name, c := range map[string]struct {
		ahead   time.Duration
		restart bool // then no mailer has heard the notice being queued
	}{
		"hours ahead":  {6 * hour, true},
		"hours behind": {-6 * hour, true},
		"years ahead":  {1000 * day, true},
		"years behind": {-1000 * day, true},
		"a day ahead":  {day, false},
		"a day behind": {-day, false},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 2)
			w.remind(0)
			w.ahead = map[string]time.Duration{"b": c.ahead}
			w.b.restart()
			w.wait(minute)
			away := w.serverAway()
			w.down(www)
			if c.restart {
				w.restartAll()
			}
			w.wait(hour)
			away.end()
			w.wait(2 * minute)
			w.want(ann, "DOWN www/ssh")
		})
	}
}

// The end of an outage that has lasted a day gets a day of its own.
func TestRetriesOfALateEndBetweenTwoClocks(t *testing.T) {
	for _, ahead := range []time.Duration{day, 1000 * day, -day, -1000 * day} {
		t.Run(ahead.String(), func(t *testing.T) {
			w := newWorld(t, 2)
			w.remind(0)
			w.ahead = map[string]time.Duration{"b": ahead}
			w.b.restart()
			w.wait(minute)
			w.down(www)
			w.wait(25 * hour)
			away := w.serverAway()
			w.up(www)
			w.wait(hour)
			away.end()
			w.wait(2 * minute)
			w.want(ann, "DOWN www/ssh", "UP www/ssh")
		})
	}
}

// A mailer whose clock is a day ahead gets a task, and hears only afterwards that its notice has just been queued.
func TestTaskOvertakesItsQueueing(t *testing.T) {
	w := newWorld(t, 1)
	w.remind(0)
	w.ahead = map[string]time.Duration{"a": 25 * hour}
	w.a.restart()
	w.wait(minute)
	slow := w.hold(before, every[Find]).once()
	away := w.serverAway()
	e := w.decide(www, events.Opened)
	n := events.Notice{ID: events.NoticeID(e.Outage.Outage, events.Opened, ann), Recipient: ann, Outage: *e.Outage}
	w.a.deaf = true
	w.enqueue(n)
	w.a.deaf = false
	w.wait(5 * second)
	w.tell(Queued{n})
	w.run()
	slow.end()
	w.wait(minute)
	away.end()
	w.wait(2 * minute)
	w.want(ann, "DOWN www/ssh")
}

// A mailer is frozen while others send DOWN and UP by a clock that is ahead. Its own DOWN comes last, whenever it reads of theirs.
func TestStaleDownAfterDeliveriesOfAFastClock(t *testing.T) {
	for name, readsFirst := range map[string]bool{"it reads first": true, "it sends first": false} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 2)
			slow := w.hold(checked, sendTo(ann)).once()
			w.down(www)
			w.a.freeze()
			w.a.deaf = true
			w.wait(minute)
			w.up(www)
			w.wait(minute)
			w.b.kill()
			w.misdateDeliveries(6 * hour)
			last := w.hold(before, func(a Action) bool { return every[ReadRest](a) || every[Find](a) })
			first := slow
			if readsFirst {
				first, last = last, first
			}
			w.a.deaf = false
			w.a.thaw()
			first.end()
			w.wait(15 * second)
			last.end()
			w.wait(5 * minute)
			w.want(ann, "DOWN www/ssh", "UP www/ssh", "DOWN www/ssh", "UP www/ssh (correction)")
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

// Reminders may have outlived the first notifications. They don't say who else knows of the outage.
func TestEndAfterOnlyTheFirstDeliveriesHaveExpired(t *testing.T) {
	w := newWorld(t, 1, to(ann), to(bob))
	w.down(www)
	w.wait(minute)
	w.acknowledge(www)
	w.sleep(100 * day)
	w.deliveries = slices.DeleteFunc(w.deliveries, func(d events.Delivery) bool { return d.Recipient == bob })
	clear(w.delivered)
	w.misdateDeliveries(20 * day)
	w.a.restart()
	w.wait(minute)
	w.up(www)
	w.wait(minute)
	w.want(bob, "DOWN www/ssh", "UP www/ssh")
}

// After a day, the log of deliveries still knows that nobody has got the beginning.
func TestNoEndAfterALongSilence(t *testing.T) {
	w := newWorld(t, 1, after(30*minute, boss), events.Recipient{Address: "rota/ops", After: events.Millis(15 * minute)})
	w.down(www)
	w.wait(5 * minute)
	w.silence("www", 5*minute, 72*hour)
	w.wait(10 * hour)
	w.a.restart()
	w.wait(20 * hour)
	w.up(www)
	w.wait(minute)
	w.want(ann)
	w.want(boss)
}

// The first notification has waited for over a day. Whoever is added later and gets no beginning gets no end.
func TestNoEndForNewRecipientsAfterAWeekend(t *testing.T) {
	for name, off := range map[string]time.Duration{"days": 0, "months": 100 * day} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 1, events.Recipient{Address: ann, When: []events.Window{between(30*hour, 100*hour)}})
			w.down(www)
			w.wait(61 * hour)
			if off > 0 {
				w.acknowledge(www)
				w.sleep(off)
			}
			w.edit(func(c *events.Contribution) {
				first, second := to(cat), after(5*minute, boss)
				first.Edited, second.Edited = w.now, w.now
				c.Recipients = append(c.Recipients, first, second)
			})
			w.a.restart()
			w.wait(hour)
			w.up(www)
			w.wait(minute)
			w.want(ann, "DOWN www/ssh", "UP www/ssh")
			w.want(cat)
			w.want(boss)
		})
	}
}

// A node has been gone for ten minutes when that becomes a trouble. That is no sign of a slow clock.
func TestTroubleBeginsBeforeItIsDecided(t *testing.T) {
	for name, others := range map[string][]events.Recipient{"somebody is first": {to(ann)}, "all have delays": nil} {
		t.Run(name, func(t *testing.T) {
			late := after(5*minute, boss)
			late.Operator = true
			w := newWorld(t, 1, append(others, late)...)
			w.wait(10*minute + 5*second)
			w.commit(w.trouble(events.Began, 1))
			w.wait(20 * minute)
			w.want(boss, "10m5s BEGAN x")
		})
	}
}

// Outages that are committed late keep their dates. These were hours apart, so the check doesn't flap, and its next outage is news.
func TestBacklogIsNoFlapping(t *testing.T) {
	w := newWorld(t, 1)
	var backlog []Event
	for range 6 {
		backlog = append(backlog, w.decide(www, events.Opened))
		w.wait(minute)
		backlog = append(backlog, w.decide(www, events.Closed))
		w.wait(2 * hour)
	}
	for _, e := range backlog {
		w.commit(e)
		w.wait(second)
	}
	w.wait(minute)
	w.inbox = nil
	w.down(www)
	w.wait(5 * minute)
	w.up(www)
	w.wait(2 * hour)
	w.want(ann, "DOWN www/ssh", "UP www/ssh")
}

// A bulletin waits ten hours for its recipient's hours. Those go by the wall clock, unless the clock that has dated the bulletin was ahead.
func TestWaitingBulletinAndAStepOfTheClock(t *testing.T) {
	for name, c := range map[string]struct{ writerAhead, ownAhead, suspended, want time.Duration }{
		"after a suspend":          {suspended: 9 * hour, want: 10 * hour},
		"suspended for longer":     {suspended: 12 * hour, want: 12 * hour},
		"this clock was behind":    {ownAhead: -6 * hour, want: 10 * hour},
		"this clock was ahead":     {ownAhead: 6 * hour, want: 10 * hour},
		"the writer's was as well": {ownAhead: 400 * day, writerAhead: 400 * day, want: 10 * hour},
	} {
		t.Run(name, func(t *testing.T) {
			created := noon.Add(c.writerAhead)
			due := created.Add(10 * hour)
			n := events.Notice{ID: "n", Recipient: ann, Created: created, Bulletin: &events.Bulletin{Key: "k"}, Waited: &events.Waited{Round: 1, Since: due}}
			start := momenttest.Reading(noon.Add(c.ownAhead), 0)
			s := New(Options{Node: "a", Timing: DefaultTiming}, start)
			s.Step(Waits{events.Waiting{Notice: n, For: events.ForTime, Due: due, By: "a"}, true}, start)
			var running time.Duration
			for s.rows[n.ID].hand == nil && running < day {
				running += second
				s.Step(Tick{}, momenttest.Reading(noon.Add(c.suspended+running), running))
				s.Ready()
			}
			if got := (c.suspended + running).Round(minute); got != c.want {
				t.Errorf("it is taken after %v, want %v", got, c.want)
			}
		})
	}
}

// toldAnn is the record of a DOWN by turn.
func toldAnn(e Event, at time.Time) Told {
	return Told{events.Told{By: "c", About: e.told().About, Event: e.told().ID, Decided: e.decided(), Time: at, Recipients: []string{ann}}}
}

// Another mailer has sent a DOWN by turn while a clock was wrong. Ann isn't due by the files, so only its record says that she needs the UP.
func TestEndAfterATurnWithAWrongClock(t *testing.T) {
	for name, c := range map[string]struct{ arbiter, mailer time.Duration }{
		"the mailer's is ahead":   {mailer: 6 * hour},
		"the arbiter's is ahead":  {arbiter: 6 * hour},
		"the mailer's shows 1970": {mailer: time.Unix(3600, 0).Sub(noon)},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 1, to(bob), after(day, ann))
			e := w.decideAt(c.arbiter, www, events.Opened)
			w.tell(toldAnn(e, w.now.Add(c.mailer)))
			w.wait(minute)
			w.a.restart()
			w.majorityIsBack(e)
			w.up(www)
			w.wait(7 * hour)
			w.want(ann, "UP www/ssh")
		})
	}
}

// When a clock is set right, the journal loses the times that are still to come.
func TestJournalAfterAStepOfTheClock(t *testing.T) {
	e := newWorld(t, 1).decide(www, events.Opened)
	start := momenttest.Reading(noon.Add(6*hour), 0)
	s := New(Options{Node: "a", Timing: DefaultTiming}, start)
	s.told.Told(toldAnn(e, noon.Add(6*hour)).Told, start)
	s.Step(Tick{}, momenttest.Reading(noon, tidyEvery))
	var written []events.Told
	for _, effect := range s.Ready() {
		if j, ok := effect.Do.(Journal); ok {
			written = j.Told
		}
	}
	if len(written) != 1 || !written[0].Time.Equal(noon) {
		t.Errorf("the journal gets %v, want one record of %v", written, noon)
	}
}

// All clocks are ahead, and a mailer hears late of a DOWN by turn. When its clock is set right, that DOWN may still need a correction.
func TestTurnStaysDoubtfulAfterAStepOfTheClock(t *testing.T) {
	e := newWorld(t, 1).decideAt(6*hour, www, events.Opened)
	start := momenttest.Reading(noon.Add(6*hour+minute), 0)
	s := New(Options{Node: "a", Timing: DefaultTiming}, start)
	s.Step(toldAnn(e, noon.Add(6*hour)), start)
	s.Step(Tick{}, momenttest.Reading(noon.Add(minute), second))
	o := owing{State: s, t: s.topics[e.key()]}
	if line := o.t.line(ann); !o.mayBeLast(line, line[0]) {
		t.Error("the DOWN would get no correction")
	}
}

func TestStartMovesWithAStepOfTheClock(t *testing.T) {
	t.Parallel()
	s := New(Options{Node: "a", Timing: DefaultTiming}, momenttest.Reading(noon.Add(1000*day), 0))
	s.Step(Tick{}, momenttest.Reading(noon, second))
	if s.mayHaveExpired(noon.Add(-hour)) {
		t.Error("the deliveries of an hour ago count as expired")
	}
}
