package outbox

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// These stories need several things to go wrong at once. The simulator finds such stories, but a change of the code changes its seeds.

// sentElsewhere is the news that a mailer which was cut off has sent an event by turn.
func (w *world) sentElsewhere(e Event, at time.Time, to ...string) {
	t := e.told()
	w.tell(Told{events.Told{By: "z", About: t.About, Event: t.ID, Decided: t.Decided, Recipients: to, Time: at}})
	w.run()
}

// The log says which outage is the latest, whatever the clocks say, also if one that was never committed lies between them.
func TestOrderOfTheLog(t *testing.T) {
	w := newWorld(t, 1)
	w.remind(10 * minute)
	stray := w.decide(www, events.Opened)
	w.tell(Uncommitted{events.Uncommitted{By: "a", Since: w.now, Outage: stray.Outage}})
	w.wait(second)
	w.flap(www, 1, 2*second)
	behind := w.decide(www, events.Opened)
	behind.Outage.Opened = noon.Add(-second)
	w.commit(behind)
	w.wait(11 * minute)
	w.want(ann, "DOWN www/ssh", "UP www/ssh", "DOWN www/ssh", "STILL DOWN www/ssh")
}

// When a recipient has got a message, the pauses between attempts begin anew.
func TestPausesBeginAnew(t *testing.T) {
	w := newWorld(t, 1)
	aboutWWW := func(a Action) bool { s, ok := a.(Send); return ok && s.Items[0].Outage.Check == check(www) }
	full := w.refuse(aboutWWW, Failure{Waits: events.ForRecipient})
	w.down(www)
	w.wait(25 * minute)
	w.down(db)
	w.wait(3 * second)
	full.end()
	w.wait(30 * second)
	w.want(ann, "DOWN db/ssh", "DOWN www/ssh")
}

// A server may deliver an UP long before it replies. A DOWN that another mailer repeats meanwhile is corrected.
func TestStaleDownBeforeASlowReply(t *testing.T) {
	w := newWorld(t, 1)
	w.down(www)
	w.wait(minute)
	slow := w.hold(done, sendTo(ann)).once()
	w.up(www)
	w.wait(second)
	w.sentElsewhere(w.log[0], w.now, ann)
	w.wait(14 * second)
	slow.end()
	w.wait(minute)
	w.want(ann, "DOWN www/ssh", "UP www/ssh", "UP www/ssh (correction)")
}

// If two mailers that couldn't hear each other have opened an incident, it is ended again, although their clocks say that all was in order.
func TestIncidentOpenedOnBothSides(t *testing.T) {
	w := newWorld(t, 1, to(pager), to(hook))
	w.flap(www, 1, 2*second)
	w.wait(20 * second)
	w.down(www)
	w.sentElsewhere(w.log[0], noon.Add(second), pager, hook)
	w.wait(minute)
	w.want(pager, "DOWN www/ssh", "UP www/ssh", "DOWN www/ssh", "UP www/ssh (correction), DOWN www/ssh (correction)")
}

// FLAPPING isn't lost in the end of its outage if its mailer has died before it could store the remark.
func TestFlappingWithoutItsRemark(t *testing.T) {
	w := newWorld(t, 1)
	w.flap(www, 3, minute)
	w.hold(before, every[Remark]).on(w.a)
	w.hold(before, every[Send]).on(w.a)
	w.down(www)
	w.noConsumer = true
	w.wait(second)
	w.a.restart()
	w.wait(17 * second)
	w.putOff(ann).once()
	w.up(www)
	w.wait(10 * second)
	w.noConsumer = false
	w.wait(5 * minute)
	w.expect(slices.ContainsFunc(w.inbox, func(m mail) bool { return m.says() == "FLAPPING www/ssh" }), "the last mail: %s", w.lastMail().says())
}

// A delivery is stored as soon as the log answers again, however long it was away: until then a restart would lose it.
func TestDeliveriesAreStoredAtOnce(t *testing.T) {
	w := newWorld(t, 1)
	away := w.fail(every[Record])
	names := w.many(40, "h%d/ssh")
	w.down(names...)
	w.wait(10 * minute)
	hits := away.hits
	w.wait(10 * second)
	w.expect(away.hits-hits <= 11, "%d attempts in 10 s", away.hits-hits)
	away.end()
	w.wait(2 * second)
	w.expect(len(w.deliveries) == len(names), "%d deliveries", len(w.deliveries))
}

// A task that nobody could extend goes back into the queue, also if the leaders answer just after they have failed to.
func TestTaskAfterTheLeadersWereAway(t *testing.T) {
	w := newWorld(t, 1)
	e := w.decide(www, events.Opened)
	w.tell(Told{events.Told{By: "z", About: e.told().About, Event: e.told().ID, Claim: true, Time: w.now}})
	w.commit(e)
	w.wait(second)
	slow, back := w.hold(before, every[Find]).once(), 0
	w.answer(done, every[Find], Result{Error: "timeout"}).once()
	w.hold(before, func(a Action) bool {
		if every[GiveBack](a) {
			back++
		}
		return false
	})
	w.a.give(Gap{})
	w.wait(11 * second)
	slow.end()
	w.wait(minute)
	w.want(ann, "DOWN www/ssh")
	w.expect(back == 1, "it was given back %d times", back)
}

// A fresh event doesn't wait for the answers to a question about an old one.
func TestFreshEventWaitsForNoAnswers(t *testing.T) {
	w := newWorld(t, 1)
	old := w.decide(www, events.Opened)
	w.wait(minute)
	w.commit(old)
	w.down(db)
	w.want(ann, "1m0s DOWN db/ssh")
}

// Without the queue, too, only the end says WAS DOWN.
func TestWasDownByTurn(t *testing.T) {
	w := newWorld(t, 3)
	broken := w.fail(every[Queue])
	w.flap(www, 1, 5*second)
	w.wait(minute)
	w.want(ann, "WAS DOWN www/ssh")
	broken.end()
	w.wait(hour)
	w.want(ann, "WAS DOWN www/ssh")
	w.wantSettled()
}

// A mailer that steps in with a newer configuration doesn't notify a new recipient of an outage that is over.
func TestNewRecipientGetsNoOldOutage(t *testing.T) {
	w := newWorld(t, 3)
	w.flap(www, 1, 3*second)
	w.edit(func(c *events.Contribution) { c.Recipients = append(c.Recipients, to(bob)) })
	w.wait(hour)
	w.want(ann, "DOWN www/ssh", "UP www/ssh")
	w.want(bob)
}

// The mailer of a new DOWN leaves the record of the beginning before it to the mailer that has that end.
func TestNewDownLeavesOldBeginningAlone(t *testing.T) {
	w := newWorld(t, 2)
	w.putOff(ann).once()
	w.down(www)
	slow := w.hold(before, every[Find]).on(w.b)
	w.taker = w.b
	w.up(www)
	w.taker = w.a
	w.down(www)
	w.wait(second)
	slow.end()
	w.wait(3 * second)
	w.want(ann, "WAS DOWN www/ssh", "DOWN www/ssh")
}

// A first notification waits for no search, also soon after a start, and for a recipient who has never got one.
func TestFirstNotificationNeedsNoSearch(t *testing.T) {
	w := newWorld(t, 3)
	w.a.restart()
	w.wait(2 * second)
	w.taker = w.a
	w.hold(before, every[Find])
	w.flap(www, 1, 2*second)
	w.edit(func(c *events.Contribution) { c.Recipients = []events.Recipient{to(bob)} })
	w.down(www)
	w.want(ann, "2s DOWN www/ssh", "4s UP www/ssh")
	w.want(bob, "6s DOWN www/ssh")
}

// A message whose text is rejected isn't split between two outages of one check: the later one would arrive first.
func TestRejectedTextKeepsTheOrder(t *testing.T) {
	w := newWorld(t, 1)
	away := w.serverAway()
	w.flap(www, 1, minute)
	away.end()
	spam := w.refuse(every[Send], Failure{Fault: BadText})
	spam.left = 2
	w.down(www)
	w.wait(hour)
	w.want(ann, "WAS DOWN www/ssh, DOWN www/ssh")
}

// A claim that a search finds is respected anew, although one of the same round was heard of long ago.
func TestClaimOfTheSameRound(t *testing.T) {
	w := newWorld(t, 1)
	w.putOff(ann).once()
	w.down(www)
	id := events.NoticeID(w.log[0].Outage.Outage, events.Opened, ann)
	claim := func() events.Waiting {
		c := *w.records[id].Record
		c.For, c.Tried, c.By, c.Notice.Waited = events.ForTime, w.now, "z", new(*c.Notice.Waited)
		c.Notice.Waited.Round++
		return c
	}
	w.tell(Waits{Waiting: claim()}) // It is never stored.
	w.wait(19 * second)
	w.a.deaf = true
	w.store(Store{Waiting: claim(), Expect: w.records[id].Seq}, new(Result))
	w.wait(minute)
	w.want(ann, "40s DOWN www/ssh")
}

// An end that is sent late doesn't stand for the end of an incident that was opened after it, and never committed.
func TestIncidentOpenedAfterALateEnd(t *testing.T) {
	w := newWorld(t, 1, to(pager))
	w.down(www)
	w.wait(minute)
	end := w.decide(www, events.Closed)
	w.wait(15 * second)
	stray := w.decide(www, events.Opened)
	w.sentElsewhere(stray, w.now, pager)
	w.wait(30 * second)
	w.commit(end)
	w.wait(10 * minute)
	closes := w.lastMail().Items[0].Closes
	w.expect(slices.Contains(closes, stray.Outage.Outage), "the last message ends %q", closes)
}

// Whoever has got DOWN without a majority gets FLAPPING if that is decided afterwards, because no reminders follow.
func TestFlappingAfterDownByTurn(t *testing.T) {
	w := newWorld(t, 1, to(ann), after(30*second, boss))
	w.flap(www, 3, 5*second)
	e := w.uncommitted(www, events.Opened)
	w.wait(40 * second)
	w.noMajority = false
	w.commit(e)
	w.remark(www, events.Flapping) // Its mailer has missed the turn.
	w.wait(4 * minute)
	w.want(boss, "DOWN www/ssh", "FLAPPING www/ssh")
}

// If a DOWN has arrived after an UP that isn't committed, an arbiter that decides the outage again has no news. If the UP was last, it has.
func TestDecidedAgainAfterAnOvertakenEnd(t *testing.T) {
	w := newWorld(t, 1, to(ann), to(bob))
	full := w.putOff(ann)
	w.down(www)
	w.wait(second)
	end, ended := w.decide(www, events.Closed), w.now
	w.wait(20 * second)
	full.end()
	w.wait(30 * second)
	w.sentElsewhere(end, ended, ann, bob)
	w.uncommitted(www, events.Opened)
	w.wait(minute)
	w.want(ann, "DOWN www/ssh")
	w.want(bob, "DOWN www/ssh", "DOWN www/ssh")
}

// A copy that lags may have a silence that was removed long ago. A short outage isn't lost to it, and a silence that holds still holds.
func TestRemovedSilenceInAnOldCopy(t *testing.T) {
	w := newWorld(t, 2)
	w.silence("www", 0, hour)
	w.silence("db", 0, hour)
	w.wait(minute)
	w.a.restart()
	w.taker = w.a
	w.wait(2 * second)
	w.flap(www, 1, 2*second)
	w.flap(db, 1, 2*second)
	w.silence("www", 0, 30*second) // The copy has caught up.
	w.wait(10 * minute)
	w.want(ann, "WAS DOWN www/ssh")
	w.wantSettled()
}

// A reminder of an earlier outage, by a mailer that was cut off, doesn't end the flapping that has begun since.
func TestStaleReminderEndsNoFlapping(t *testing.T) {
	w := newWorld(t, 1, to(pager))
	w.flap(www, 3, minute)
	o := w.open[check(www)]
	w.flap(www, 1, minute)
	w.putRemark(events.Remark{ID: events.RemarkID(o.Outage, events.Reminded, 1), Outage: o.Outage, Check: o.Check, Kind: events.Reminded, Step: 1, Time: w.now, By: "z"})
	w.wait(hour)
	w.expect(len(w.incidents()) == 0, "incidents: %q", w.incidents())
}

// A notice that a search has found in the queue stays ahead of later ones, although the answer to queueing it is lost.
func TestFoundInTheQueueWhileOwed(t *testing.T) {
	w := newWorld(t, 2)
	w.taker, w.noConsumer = w.b, true
	answer := w.hold(done, every[Queue]).on(w.a).once()
	w.hold(before, every[Send]).on(w.b)
	w.down(www)
	r := w.a.rows[events.NoticeID(w.log[0].Outage.Outage, events.Opened, ann)]
	w.a.soon(func() { w.a.find(r.story.topic, []string{r.id}, time.Time{}, func(map[string]Found) {}) })
	w.a.give(Tick{})
	w.wait(second)
	w.expect(answer.hits == 1 && r.state == queued && r.sure, "the row is %+v", r)
}

// The end of an outage is queued before the notice that the check flaps, also if one mailer decides both at once.
func TestEndBeforeFlapping(t *testing.T) {
	w := newWorld(t, 1)
	w.flap(www, 2, minute)
	w.down(www)
	w.wait(minute)
	unread := w.hold(before, every[ReadEvents])
	w.a.give(Gap{})
	w.up(www)
	w.down(www)
	slow := w.hold(before, every[Remark])
	unread.end()
	w.wait(5 * second)
	slow.end()
	w.wait(minute)
	w.expect(len(w.inbox) > 0 && strings.HasSuffix(w.lastMail().says(), "FLAPPING www/ssh"), "the last mail: %s", w.lastMail().says())
}

// The end of a later outage doesn't pass for that of an earlier one, although the copy of the log lacks the later outage.
func TestLaterEndByTurnIsAnother(t *testing.T) {
	w := newWorld(t, 1, to(pager))
	w.down(www)
	w.wait(minute)
	end := w.decide(www, events.Closed)
	for _, e := range []events.Event{events.Opened, events.Closed} {
		w.wait(2 * minute)
		w.sentElsewhere(w.decide(www, e), w.now, pager)
	}
	w.commit(end)
	w.wait(10 * minute)
	w.expect(slices.ContainsFunc(w.inbox, func(m mail) bool { return m.says() == "UP www/ssh" }), "the last mail: %s", w.lastMail().says())
}

// A recipient who was added while a check flapped isn't notified that it is steady, even if nobody was notified that it flaps.
func TestNewRecipientGetsNoSteady(t *testing.T) {
	w := newWorld(t, 1, events.Recipient{Address: boss, Hosts: []string{"db"}})
	w.flap(www, 4, minute)
	w.remark(www, events.Flapping)
	w.wait(minute)
	w.edit(func(c *events.Contribution) {
		c.Recipients = append(c.Recipients, events.Recipient{Address: ann, Edited: w.now})
	})
	w.wait(hour)
	w.want(ann)
}

// A stale message that a mailer repeats while it is cut off gets another correction, also if it follows the first one at once.
func TestStaleJustAfterItsCorrection(t *testing.T) {
	w := newWorld(t, 1)
	w.down(www)
	w.wait(minute)
	slow := w.hold(checked, sendTo(ann)).once()
	w.up(www)
	w.down(www)
	w.wait(40 * second)
	slow.end()
	w.wait(3 * second)
	again, before := w.now, len(w.inbox)
	w.wait(minute)
	w.sentElsewhere(w.log[1], again, ann)
	w.wait(minute)
	w.expect(len(w.inbox) == before+1 && w.lastMail().says() == "DOWN www/ssh (correction)", "%d more mails", len(w.inbox)-before)
}

// A run of a check that began long ago, and hasn't ended, doesn't count before somebody is woken.
func TestSlowRunIsNoFreshResult(t *testing.T) {
	w := newWorld(t, 1, after(15*second, boss))
	w.hold(before, every[RunCheck]).once()
	w.down(www)
	w.a.soon(func() { w.a.run(w.a.topics[topicKey{check: check(www)}], minute) })
	w.a.give(Tick{})
	w.broken[check(www)] = false
	w.wait(30 * second)
	w.want(boss)
}

// If a reminder is the first that somebody hears of an outage, the journal has it while the log can't: that recipient is owed the end.
func TestUnrecordedFirstReminder(t *testing.T) {
	w := newWorld(t, 1)
	w.silence("www", 0, minute)
	w.down(www)
	w.fail(every[Record]).on(w.a)
	w.wait(minute + 3*second)
	w.expect(len(w.a.disk) == 1, "the journal has %+v", w.a.disk)
	w.a.restart()
	w.wait(5 * second)
	w.up(www)
	w.wait(minute)
	w.want(ann, "STILL DOWN www/ssh", "UP www/ssh")
}

// WAS DOWN waits for an earlier outage that is still to be decided, although another mailer has queued the later one.
func TestWasDownAfterAnUndecidedOutage(t *testing.T) {
	w := newWorld(t, 1)
	w.noConsumer = true
	for _, e := range []events.Event{events.Opened, events.Closed, events.Opened, events.Closed} {
		other := w.decide(www, e)
		other.Outage.By = "z"
		w.commit(other)
		w.wait(second / 10)
	}
	for _, e := range w.log[2:] {
		w.enqueue(events.Notice{ID: events.NoticeID(e.Outage.Outage, e.Outage.Event, ann), Recipient: ann, Created: w.now, Outage: *e.Outage})
	}
	w.wait(25 * second)
	w.noConsumer = false
	w.wait(minute)
	w.expect(len(w.inbox) > 0 && w.inbox[0].Items[0].Outage.Outage == w.log[0].Outage.Outage, "the earlier outage isn't first")
	w.expect(w.lastMail().Items[len(w.lastMail().Items)-1].Outage.Outage == w.log[2].Outage.Outage, "the later outage isn't last")
}

// An outage that began just after the end of another doesn't pass for that one, although its arbiter's clock is behind.
func TestBeginningJustAfterAnEnd(t *testing.T) {
	w := newWorld(t, 1)
	first := w.decide(www, events.Opened)
	w.wait(50 * second)
	end, next := w.decide(www, events.Closed), w.decide(www, events.Opened)
	next.Outage.Opened, next.Outage.Time = w.now.Add(-second), w.now.Add(-second)
	w.wait(30 * second)
	w.sentElsewhere(next, w.now, ann)
	w.commit(first)
	w.commit(end)
	w.wait(20 * second)
	w.want(ann, "WAS DOWN www/ssh")
}

// A mailer's answer has one time for all recipients. That it is late, and another recipient's time, doesn't mean that anything was sent twice.
func TestAnswerForSeveralIsNoRepetition(t *testing.T) {
	w := newWorld(t, 2, to(ann), to(bob))
	slow := w.hold(before, sendTo(bob)).once()
	w.down(www)
	w.wait(second)
	slow.end()
	toBob := w.now
	w.wait(2 * second)
	w.up(www)
	w.wait(minute)
	w.sentElsewhere(w.log[0], toBob, ann, bob)
	w.wait(minute)
	w.want(ann, "DOWN www/ssh", "UP www/ssh")
	w.want(bob, "DOWN www/ssh", "UP www/ssh")
}

// An UP whose sender knew nothing of a DOWN by turn may have been first, whatever the clocks say.
func TestUnknownDownJustBeforeTheEnd(t *testing.T) {
	for name, hear := range map[string]func(*world, time.Time){
		"from its sender": func(w *world, at time.Time) { w.sentElsewhere(w.log[0], at, ann) },
		"from its record": func(w *world, at time.Time) {
			d := sentBy("z", w.log[0].Outage, at)
			delivery.SetAnswer(&d, delivery.AnswerByTurn("z", at))
			w.tell(Delivered{Delivery: d})
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 1)
			w.silence("www", 0, minute)
			w.down(www)
			w.wait(minute + 12*second)
			w.up(www)
			w.wait(8 * second)
			hear(w, w.now.Add(-13*second))
			w.wait(minute)
			w.want(ann, "STILL DOWN www/ssh", "UP www/ssh", "UP www/ssh (correction)")
		})
	}
}

// FLAPPING that has waited for a retry isn't lost in the end of its outage, although its new mailer lacks the remark.
func TestWaitingFlappingWithoutItsRemark(t *testing.T) {
	w := newWorld(t, 1)
	w.flap(www, 3, minute)
	full := w.putOff(ann)
	w.down(www)
	w.wait(second)
	w.remarks, w.remarksOf = nil, map[events.Check][]events.Remark{}
	w.a.kill()
	w.up(www)
	full.end()
	slow := w.hold(before, every[Find])
	w.start("a", nil)
	w.wait(second)
	slow.end()
	w.wait(5 * minute)
	w.expect(strings.Contains(w.lastMail().says(), "FLAPPING"), "the last mail: %s", w.lastMail().says())
}

// Whoever knows only of an earlier time of flapping, which has ended with a lasting outage, gets no STEADY of a later one.
func TestSteadyIsForItsOwnFlapping(t *testing.T) {
	w := newWorld(t, 1, to(ann), to(bob))
	w.flap(www, 4, minute)
	w.down(www)
	w.wait(hour)
	w.up(www)
	w.wait(hour)
	w.edit(func(c *events.Contribution) { c.Recipients = c.Recipients[:1] })
	before := len(w.mails(bob))
	w.flap(www, 5, minute)
	w.wait(hour)
	w.expect(w.lastMail().says() == "STEADY www/ssh" && len(w.mails(bob)) == before, "bob has got %d more mails", len(w.mails(bob))-before)
}

// A task that has lain in a long pause may run out while the server thinks. It goes back into the queue before anything is sent.
func TestPauseEndsATask(t *testing.T) {
	w := newWorld(t, 1)
	w.hold(before, func(a Action) bool {
		if _, ok := a.(Queue); ok {
			w.todo = append(w.todo, func() { w.handOut(); w.a.freeze() })
		}
		return false
	})
	w.down(www)
	w.wait(12 * second)
	w.a.thaw()
	w.wait(minute)
	w.want(ann, "DOWN www/ssh")
	w.expect(w.lastMail().Items[0].Attempt == 2, "it was sent with the task from before the pause")
	w.wantSettled()
}

// A consumer may hand out a beginning before any mailer has heard of the end before it. That end still arrives first.
func TestBeginningIsHandedOutBeforeTheLastEnd(t *testing.T) {
	w := newWorld(t, 1)
	w.down(www)
	w.wait(minute)
	end, next := w.decide(www, events.Closed), w.decide(www, events.Opened)
	end.Seq, next.Seq = 2, 3
	w.a.give(Handed{ID: 99, Event: next, Catalog: w.catalog})
	w.wait(second / 2)
	w.commit(end)
	w.commit(next)
	w.wait(minute)
	w.expect(len(w.inbox) <= 3 && strings.HasSuffix(w.lastMail().says(), "DOWN www/ssh"), "%d messages, and the last is %s", len(w.inbox), w.lastMail().says())
}

// A mailer that thaws may make a record of a task that another one has by then. That one withdraws if the record is claimed.
func TestTaskYieldsToAClaim(t *testing.T) {
	w := newWorld(t, 1)
	slow := w.hold(before, sendTo(ann)).once()
	w.down(www)
	id := events.NoticeID(w.log[0].Outage.Outage, events.Opened, ann)
	claim := events.Waiting{Notice: w.queue[id].Notice, For: events.ForTime, Tried: w.now, Due: w.now.Add(20 * second), By: "z"}
	claim.Notice.Waited = &events.Waited{Round: 2, Since: w.now}
	w.store(Store{Waiting: claim}, new(Result))
	w.wait(second)
	slow.end()
	w.wait(10 * second)
	w.want(ann)
	w.wait(minute)
	w.want(ann, "DOWN www/ssh")
	w.wantSettled()
}

// A mailer that has just started knows nothing of the queue. Before it sends an end it looks for a late first notification, too.
func TestEndWaitsForAReminderThatWasNotHeard(t *testing.T) {
	w := newWorld(t, 1)
	w.silence("www", 0, minute)
	slow := w.hold(checked, sendTo(ann)).once()
	w.down(www)
	w.wait(minute + second)
	w.start("b", nil)
	w.taker = w.b
	w.up(www)
	w.wait(10 * second)
	slow.end()
	w.wait(minute)
	w.want(ann, "STILL DOWN www/ssh", "UP www/ssh")
}

// Of a beginning and its end in one message, the end is recorded first. Another mailer may only wait for the beginning before it sends that end.
func TestEndIsRecordedFirst(t *testing.T) {
	w := newWorld(t, 1)
	w.putOff(ann).once()
	w.hold(before, func(a Action) bool { // Calls overtake each other, so it has to be in the same one.
		if r, ok := a.(Record); ok {
			w.expect(r.Deliveries[0].Event == events.Closed, "a call begins with the beginning")
		}
		return false
	})
	w.flap(www, 1, second)
	w.want(ann, "WAS DOWN www/ssh")
	w.expect(len(w.deliveries) == 2, "the log has %+v", w.deliveries)
}

// Whoever has got a plain DOWN while a check flaps gets FLAPPING, also if that began with an earlier outage: no reminders follow.
func TestFlappingAfterALaterDown(t *testing.T) {
	w := newWorld(t, 1, to(ann), after(70*second, boss))
	w.flap(www, 4, 10*second)
	e := w.decide(www, events.Opened)
	w.sentElsewhere(e, w.now, boss)
	w.commit(e)
	w.wait(4 * minute)
	w.want(boss, "FLAPPING www/ssh")
}

// Nor is FLAPPING lost that is handed out before its remark is stored, if another mailer has queued the end of its outage.
func TestFlappingOvertakesItsRemark(t *testing.T) {
	w := newWorld(t, 1)
	w.flap(www, 3, minute)
	slow := w.hold(before, every[Queue])
	w.hold(before, every[Remark])
	w.down(www)
	w.up(www)
	end := *w.log[len(w.log)-1].Outage
	w.enqueue(events.Notice{ID: events.NoticeID(end.Outage, events.Closed, ann), Recipient: ann, Created: w.now, Outage: end})
	w.wait(second)
	slow.end()
	w.wait(minute)
	w.expect(strings.Contains(w.lastMail().says(), "FLAPPING"), "the last mail: %s", w.lastMail().says())
}

// Nor does it if the notice overtakes the news of its commit: they come from different nodes.
func TestNoticeOvertakesCommit(t *testing.T) {
	w := newWorld(t, 3)
	w.b.restart()
	w.wait(2 * second)
	w.taker = w.b
	w.hold(before, every[Find])
	e := w.decide(www, events.Opened)
	w.b.give(Queued{events.Notice{ID: events.NoticeID(e.Outage.Outage, events.Opened, ann), Recipient: ann, Outage: *e.Outage}})
	w.commit(e)
	w.want(ann, "2s DOWN www/ssh")
}

// A search that is no longer needed is no sign that the leaders are away: the notice still waits for the other checks of its host.
func TestNeedlessSearchKeepsHostTogether(t *testing.T) {
	w := newWorld(t, 2)
	names := w.checks("db/ssh", "db/http", "db/imap")
	w.b.restart()
	w.wait(2 * second)
	w.taker, w.noConsumer = w.b, true
	w.down(names[0])
	w.wait(second)
	search := w.hold(before, every[Find])
	w.b.deaf = true
	w.down(names[1])
	w.expect(search.hits > 0, "the task has overtaken its commit, and there is no search")
	w.b.deaf = false
	w.b.give(Committed{Event: w.log[1]})
	w.run()
	search.end()
	w.down(names[2])
	w.wait(5 * second)
	w.want(ann, "2s DOWN db/ssh")
	w.wait(minute)
	w.expect(len(w.inbox) == 2, "%d messages, want the first and one for the others", len(w.inbox))
	w.wantSettled()
}

// An UP has waited behind its slow DOWN, and its searches have failed. It doesn't wait for its host, which takes a record.
func TestFailedSearchEndsTheWaitForTheHost(t *testing.T) {
	w := newWorld(t, 2)
	names := w.checks("db/ssh", "db/http")
	w.taker = w.a
	slow := w.hold(checked, sendTo(ann)).once()
	w.down(names[0])
	w.down(names[1])
	w.wait(second)
	search := w.hold(before, every[Find])
	w.up(names[0])
	w.noMajority = true
	search.end()
	w.wait(3 * second)
	slow.end()
	w.wait(second)
	w.want(ann, "DOWN db/ssh", "UP db/ssh")
}

// commitElsewhere commits an event of another node's arbiter, so no mailer takes it on at once.
func (w *world) commitElsewhere(e events.Event) *events.Outage {
	other := w.decide(www, e)
	other.Outage.By = "z"
	w.commit(other)
	return other.Outage
}

// gotElsewhere records that another mailer has sent an event, or that the check began to flap with it.
func (w *world) gotElsewhere(to string, o *events.Outage, flapping bool) {
	d := sentBy("z", o, w.now)
	d.Recipient, d.Notice = to, events.NoticeID(o.Outage, o.Event, to)
	if flapping {
		d.Remark = events.RemarkID(o.Outage, events.Flapping, 1)
		d.Notice = events.RemarkNoticeID(d.Remark, to)
	}
	w.record(d)
	w.wait(second)
}

// FLAPPING with the remark of an earlier outage doesn't begin the flapping anew when an event is handed out again.
func TestEarlierRemarkBeginsNoFlapping(t *testing.T) {
	w := newWorld(t, 1, to(ann), after(70*second, boss))
	w.flap(www, 4, 10*second)
	e := w.decide(www, events.Opened)
	w.enqueue(events.Notice{ID: events.NoticeID(e.Outage.Outage, events.Opened, boss), Recipient: boss, Created: w.now, Outage: *e.Outage})
	w.commit(e)
	w.wait(2 * minute)
	w.want(boss, "DOWN www/ssh", "FLAPPING www/ssh")
	w.a.give(Handed{ID: 99, Event: w.log[len(w.log)-1], Catalog: w.catalog})
	w.wait(minute)
	w.want(boss, "DOWN www/ssh", "FLAPPING www/ssh")
	n := w.timesSaid(ann, "FLAPPING www/ssh")
	w.expect(n == 1, "ann has got FLAPPING %d times", n)
}

// A missing remark isn't made up for if a later outage has begun the flapping.
func TestLaterOutageHasBegunTheFlapping(t *testing.T) {
	w := newWorld(t, 1, to(ann), to(bob))
	w.flap(www, 3, minute)
	w.noConsumer = true
	fourth := w.commitElsewhere(events.Opened)
	w.gotElsewhere(ann, fourth, true)
	w.gotElsewhere(bob, fourth, false)
	for _, e := range []events.Event{events.Closed, events.Opened} {
		o := w.commitElsewhere(e)
		w.gotElsewhere(ann, o, e == events.Opened)
		w.gotElsewhere(bob, o, e == events.Opened)
	}
	w.remark(www, events.Flapping)
	w.noConsumer = false
	w.wait(minute)
	w.expect(w.timesSaid(bob, "FLAPPING www/ssh") == 0, "bob has got FLAPPING once more")
	w.expect(!w.logged[events.RemarkID(fourth.Outage, events.Flapping, 1)], "the flapping has begun twice")
}

// A mailer that steps in leaves nobody out before it stores the remark: afterwards no consumer owes the event.
func TestSteppingInLeavesNobodyOutOfFlapping(t *testing.T) {
	w := newWorld(t, 1, to(ann), to(bob), to(cat))
	w.flap(www, 3, minute)
	w.noConsumer = true
	fourth := w.commitElsewhere(events.Opened)
	w.gotElsewhere(ann, fourth, true)
	w.gotElsewhere(bob, fourth, false)
	w.commitElsewhere(events.Closed)
	w.wait(minute) // The mailer steps in after 20 s.
	w.noConsumer = false
	w.wait(hour)
	w.want(cat, afterFlapping("STEADY www/ssh")...)
}
