package outbox

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// What was true a moment ago must not be the last word.

// sentBy returns the delivery of an event's notice to ann.
func sentBy(node string, o *events.Outage, at time.Time) events.Delivery {
	return events.Delivery{
		Notice: events.NoticeID(o.Outage, o.Event, ann), Recipient: ann, Outage: o.Outage, Event: o.Event, Check: o.Check,
		Outcome: events.Sent, Time: at, By: node,
	}
}

// A result from before somebody became due doesn't count, although the message for which it was needed is still under way.
func TestEachWakingHasItsOwnResult(t *testing.T) {
	w := newWorld(t, 1, after(22*second, boss), after(28*second, bob))
	w.hold(checked, sendTo(boss))
	slow := w.hold(before, func(a Action) bool { return every[Find](a) && len(w.queue) > 0 }).once()
	stored := w.hold(done, every[Queue]).once()
	w.down(www)
	w.wait(23 * second)
	stored.end()
	slow.end()
	w.broken[check(www)] = false
	w.wait(20 * second)
	w.want(bob)
}

// An old UP that another mailer has sent while a DOWN was under way may have arrived later, however late the server replies to the DOWN.
func TestOldEndDuringASlowDown(t *testing.T) {
	w := newWorld(t, 2)
	w.down(www)
	w.wait(minute)
	w.taker = w.b
	up := w.hold(checked, sendTo(ann)).once()
	w.up(www)
	w.taker = w.a
	reply := w.hold(done, sendTo(ann)).on(w.a).once()
	w.down(www)
	w.wait(31 * second)
	up.end()
	w.wait(12 * second)
	reply.end()
	w.wait(minute)
	w.want(ann, "DOWN www/ssh", "DOWN www/ssh", "UP www/ssh", "DOWN www/ssh (correction)")
}

// A DOWN whose sender was frozen, however briefly, is corrected if its end turns out to have been sent meanwhile.
func TestDownAfterAShortFreeze(t *testing.T) {
	w := newWorld(t, 1)
	slow := w.hold(checked, sendTo(ann)).once()
	w.down(www)
	w.a.freeze()
	w.wait(8 * second)
	w.a.deaf = true
	w.up(www)
	o := w.log[1].Outage
	w.record(sentBy("z", o, w.now))
	w.noConsumer = true
	w.hold(before, every[ReadEvents]).once()
	w.a.thaw()
	slow.end()
	w.a.deaf, w.noConsumer = false, false
	w.wait(minute)
	w.want(ann, "DOWN www/ssh", "UP www/ssh (correction)")
}

// An arbiter that was frozen announces an outage that has ended since. That is no news, also if the next outage has begun.
func TestOldNewsDuringTheNextOutage(t *testing.T) {
	w := newWorld(t, 1)
	stray := w.decide(www, events.Opened)
	w.flap(www, 1, 20*second)
	w.silence("www", 40*second, 80*second)
	w.down(www)
	w.wait(30 * second)
	w.noMajority = true
	w.announce(stray)
	w.wait(minute)
	w.want(ann, "DOWN www/ssh", "UP www/ssh")
}

// A correction doesn't wait until its mailer would step in for the end: only that mailer knows that it is needed, and it may die.
func TestCorrectionComesAtOnce(t *testing.T) {
	w := newWorld(t, 3)
	w.taker = w.b
	slow := w.hold(checked, sendTo(ann)).once()
	w.down(www)
	w.b.freeze()
	w.wait(minute)
	w.up(www)
	w.wait(second)
	w.a.kill()
	w.c.kill()
	w.b.thaw()
	slow.end()
	w.wait(3 * second)
	w.want(ann, "DOWN www/ssh", "UP www/ssh", "DOWN www/ssh", "UP www/ssh (correction)")
}

// A stale DOWN is corrected although a copy of the log that lags has left out its end. The log has a later outage, so it is over.
func TestStaleDownWhoseEndIsMissing(t *testing.T) {
	w := newWorld(t, 1)
	slow := w.hold(checked, sendTo(ann)).once()
	w.down(www)
	w.a.freeze()
	w.a.deaf, w.noConsumer = true, true
	w.wait(5 * second)
	w.ack(w.queue[events.NoticeID(w.log[0].Outage.Outage, events.Opened, ann)].ID)
	w.record(sentBy("z", w.log[0].Outage, w.now))
	w.wait(second)
	w.record(sentBy("z", w.decide(www, events.Closed).Outage, w.now))
	for _, e := range []events.Event{events.Opened, events.Closed} {
		w.wait(minute)
		w.commit(w.decide(www, e))
		w.record(sentBy("z", w.log[len(w.log)-1].Outage, w.now))
	}
	w.wait(minute)
	w.unhanded = nil
	w.a.deaf, w.noConsumer = false, false
	w.a.thaw()
	slow.end()
	w.wait(minute)
	w.want(ann, "DOWN www/ssh", "UP www/ssh (correction)")
}

// A message that isn't recorded yet is in the journal when a later one leaves. If all nodes die then, it would otherwise be repeated after that.
func TestUnrecordedEndBeforeTheNextDown(t *testing.T) {
	w := newWorld(t, 1)
	w.down(www)
	w.wait(minute)
	w.hold(before, every[Record]).once()
	w.up(www)
	w.wait(second)
	w.down(www)
	w.wait(second / 10)
	w.a.restart()
	w.wait(5 * minute)
	w.want(ann, "DOWN www/ssh", "UP www/ssh", "DOWN www/ssh")
}

// An UP is in the journal because its record was slow. A mailer that starts soon after the next DOWN doesn't take it for one that was out of order.
func TestSlowRecordIsNoTurn(t *testing.T) {
	w := newWorld(t, 2)
	w.down(www)
	w.wait(minute)
	slow := w.hold(before, every[Record]).once()
	w.up(www)
	w.wait(3 * second)
	slow.end()
	w.wait(2 * second)
	w.down(www)
	w.wait(2 * second)
	unread := w.hold(before, every[ReadEvents]).once()
	w.b.restart()
	w.wait(second)
	unread.end()
	w.wait(minute)
	w.want(ann, "DOWN www/ssh", "UP www/ssh", "DOWN www/ssh")
}

// A sender that was frozen, and has missed the end, asks the leaders until they answer. Only it knows that a correction is due.
func TestStaleSenderAsksAgain(t *testing.T) {
	w := newWorld(t, 2)
	slow := w.hold(checked, sendTo(ann)).once()
	w.down(www)
	w.a.freeze()
	w.a.deaf = true
	w.wait(minute)
	w.up(www)
	w.wait(minute)
	w.fail(every[ReadEvents]).on(w.a)
	w.fail(every[Find]).on(w.a).once()
	w.b.kill()
	w.a.deaf = false
	slow.end()
	w.a.thaw()
	w.wait(35 * second)
	w.expect(w.lastMail().says() == "UP www/ssh (correction)", "the last message is %s", w.lastMail().says())
}

// A mailer that was cut off sends an old outage late. When it learns that its recipient had got the next one, it says that again.
func TestOldOutageAfterOneThatWasNotHeard(t *testing.T) {
	w := newWorld(t, 2)
	slow := w.hold(before, every[Queue])
	w.flap(www, 1, 10*second)
	w.b.kill()
	w.a.deaf = true
	next := w.decide(www, events.Opened)
	next.Seq, next.Stored = 3, w.now
	w.log, w.logOf[next.key()] = append(w.log, next), append(w.logOf[next.key()], next)
	w.record(sentBy("b", next.Outage, w.now))
	w.wait(2 * second)
	w.a.deaf = false
	slow.end()
	w.wait(5 * minute)
	w.want(ann, "WAS DOWN www/ssh", "DOWN www/ssh (correction)")
}

// So it does if it learns that an end was sent by turn a moment before its own DOWN.
func TestDownJustAfterAnUnheardEnd(t *testing.T) {
	w := newWorld(t, 1)
	w.down(www)
	w.wait(second)
	end := w.decide(www, events.Closed)
	w.sentElsewhere(end, noon.Add(-second/2), ann)
	w.commit(end)
	w.wait(minute)
	w.want(ann, "DOWN www/ssh", "UP www/ssh (correction)")
}

// FLAPPING that is still unsent when its outage ends isn't merged into an UP, also if its recipient has got that outage's DOWN by turn.
func TestUnsentFlappingOutlastsItsEnd(t *testing.T) {
	w := newWorld(t, 1)
	w.flap(www, 3, minute)
	w.inbox = nil
	full := w.putOff(ann)
	w.down(www)
	w.sentElsewhere(w.log[len(w.log)-1], w.now, ann)
	w.wait(10 * second)
	w.up(www)
	w.wait(10 * second)
	full.end()
	w.flap(www, 2, minute)
	w.wait(hour)
	w.want(ann, "FLAPPING www/ssh", "STEADY www/ssh")
}

// A message that was heard at once has come after this mailer's, whatever its sender's clock says.
func TestClockBehindCausesNoCorrection(t *testing.T) {
	w := newWorld(t, 1)
	w.down(www)
	w.wait(second)
	end := w.decide(www, events.Closed)
	w.record(sentBy("z", end.Outage, noon.Add(-3*second)))
	w.commit(end)
	w.wait(2 * minute)
	w.want(ann, "DOWN www/ssh")
}

// A frozen mailer dates its message by the reply, which it reads long after the message has arrived. So an old end doesn't pass for the end
// of a DOWN that was never committed.
func TestOldEndIsDatedLate(t *testing.T) {
	w := newWorld(t, 1)
	w.down(www)
	w.hold(before, every[Queue])
	w.wait(second)
	w.up(www)
	w.wait(15 * second)
	w.sentElsewhere(w.decide(www, events.Opened), w.now.Add(-15*second), ann)
	w.wait(second)
	w.record(sentBy("z", w.log[1].Outage, w.now))
	w.faults[0].end()
	w.wait(5 * minute)
	w.want(ann, "DOWN www/ssh", "UP www/ssh (correction)")
}

// A DOWN by turn has got no reply, and the outage is suppressed afterwards. It may have arrived, so its end follows.
func TestUnansweredTurnKeepsItsEnd(t *testing.T) {
	w := newWorld(t, 1)
	slow := w.hold(checked, sendTo(ann)).once()
	w.lose(sendTo(ann)).once()
	e := w.decide(www, events.Opened)
	w.announce(e)
	w.wait(40 * second)
	w.silence(www, 0, hour)
	w.commit(e)
	w.a.freeze()
	w.wait(3 * second)
	slow.end()
	w.a.thaw()
	w.wait(minute)
	w.up(www)
	w.wait(minute)
	w.want(ann, "DOWN www/ssh", "WAS DOWN www/ssh")
}

// A correction of which a mailer hears late, and which is dated before its own stale message, doesn't correct that one.
func TestUnheardCorrectionBeforeTheStaleMessage(t *testing.T) {
	w := newWorld(t, 1)
	e := w.uncommitted(www, events.Opened)
	w.wait(33 * second)
	w.want(ann, "DOWN www/ssh")
	w.a.deaf, w.noConsumer, w.noMajority = true, true, false
	w.commit(e)
	w.up(www)
	end := sentBy("z", w.log[1].Outage, w.now.Add(-6*second))
	w.record(end)
	end.Corrects = events.NoticeID(e.Outage.Outage, events.Opened, ann)
	end.Notice, end.Time = events.CorrectionNoticeID(end.Notice, end.Corrects), end.Time.Add(second)
	w.record(end)
	w.wait(8 * second)
	w.a.deaf, w.unhanded = false, nil
	w.a.give(Gap{})
	w.wait(2 * minute)
	w.want(ann, "DOWN www/ssh", "UP www/ssh (correction)")
}

// A server delivers a correction at once and replies late. Meanwhile a mailer that was cut off sends the stale message once more.
func TestStaleAgainDuringASlowCorrection(t *testing.T) {
	w := newWorld(t, 1)
	w.flap(www, 1, 20*second)
	slow := w.hold(done, every[Send]).once()
	w.sentElsewhere(w.log[0], w.now, ann)
	w.wait(12 * second)
	w.sentElsewhere(w.log[0], w.now, ann)
	w.wait(3 * second)
	slow.end()
	w.wait(minute)
	w.want(ann, "DOWN www/ssh", "UP www/ssh", "UP www/ssh (correction)", "UP www/ssh (correction)")
}

// An end that is never committed leaves its outage open. Reminders go on once a correction or another DOWN has taken that end back.
func TestRemindersAfterAnEndThatWasNeverCommitted(t *testing.T) {
	for name, takenBack := range map[string]string{"correction": "DOWN www/ssh (correction)", "another outage": "DOWN www/ssh"} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 2, to(ann))
			w.remind(hour)
			w.down(www)
			w.wait(minute)
			w.uncommitted(www, events.Closed)
			w.wait(2 * minute)
			if name == "another outage" {
				w.uncommitted(www, events.Opened)
			}
			w.wait(15 * minute)
			w.majorityIsBack()
			w.wait(2 * hour)
			w.want(ann, "DOWN www/ssh", "UP www/ssh", takenBack, "STILL DOWN www/ssh", "STILL DOWN www/ssh")
		})
	}
}

// A stale DOWN has opened an incident again during the next outage. Of its two corrections, that about the next outage doesn't stand for
// the other.
func TestOneOfTwoCorrectionsIsLost(t *testing.T) {
	w := newWorld(t, 1, to(pager))
	slow := w.hold(checked, sendTo(pager)).once()
	w.down(www)
	w.a.freeze()
	w.wait(8 * second)
	w.a.deaf, w.noConsumer = true, true
	w.up(www)
	w.wait(8 * second)
	w.down(www)
	for _, e := range w.log[1:] {
		d := sentBy("z", e.Outage, e.Outage.Time)
		d.Recipient, d.Notice = pager, events.NoticeID(e.Outage.Outage, e.Outage.Event, pager)
		w.record(d)
	}
	w.wait(8 * second)
	lost := w.fail(func(a Action) bool {
		q, ok := a.(Queue)
		return ok && q.Notice.Corrects != "" && q.Notice.Outage.Event.Ends()
	}).once()
	w.a.thaw()
	slow.end()
	w.a.deaf, w.noConsumer = false, false
	w.wait(5 * minute)
	w.up(www)
	w.wait(5 * minute)
	w.expect(lost.hits == 1 && len(w.incidents()) == 0, "%d corrections were lost; open: %v", lost.hits, w.incidents())
	w.want(pager, "DOWN www/ssh", "DOWN www/ssh (correction)", "UP www/ssh (correction)", "DOWN www/ssh (correction)", "UP www/ssh")
}

// A DOWN by turn has got no reply, and its outage is never committed. Another mailer sends the correction, and has never heard of that outage.
func TestCorrectionEndsAnIncidentOfAnotherMailer(t *testing.T) {
	w := newWorld(t, 2, to(pager))
	w.lose(sendTo(pager)).once()
	stray := w.decide(www, events.Opened)
	for len(w.inbox) == 0 {
		w.tell(Uncommitted{events.Uncommitted{By: "a", Since: noon, Outage: stray.Outage}})
		w.wait(second)
	}
	away := w.refuse(sendTo(pager), Failure{Waits: events.ForServer})
	w.wait(2 * minute)
	away.end()
	w.b.restart()
	w.wait(minute)
	w.taker = w.b
	w.flap(www, 1, 10*second)
	w.wait(30 * minute)
	w.expect(len(w.incidents()) == 0, "open: %v", w.incidents())
}

// An UP that has waited for a slow DOWN has come after it, whatever the clocks say. A correction could only overtake newer messages.
func TestEndThatHasWaitedNeedsNoCorrection(t *testing.T) {
	for _, recipient := range []string{ann, pager} {
		t.Run(recipient, func(t *testing.T) {
			w := newWorld(t, 2, to(recipient))
			w.taker = w.a
			slow := w.hold(checked, sendTo(recipient)).once()
			w.down(www)
			w.wait(10 * second)
			w.taker = w.b
			w.up(www)
			w.wait(23 * second)
			slow.end()
			w.wait(5 * minute)
			w.want(recipient, "DOWN www/ssh", "UP www/ssh")
		})
	}
}

// An UP that has followed another mailer's copy of a DOWN says nothing about the slow one.
func TestEndAfterAnotherCopyOfASlowDown(t *testing.T) {
	w := newWorld(t, 2)
	w.taker = w.a
	slow := w.hold(checked, sendTo(ann)).once()
	w.down(www)
	w.wait(20 * second)
	w.record(sentBy("z", w.log[0].Outage, w.now))
	w.taker = w.b
	w.up(www)
	w.wait(second)
	w.b.kill() // It would hear of both copies, and correct the second one.
	slow.end()
	w.wait(5 * minute)
	w.want(ann, "UP www/ssh", "DOWN www/ssh", "UP www/ssh (correction)")
}

// A mailer that has missed a beginning doesn't say WAS DOWN just because the leaders are slow to answer. The DOWN may be under way.
func TestEndWaitsForTheLeadersAboutItsBeginning(t *testing.T) {
	w := newWorld(t, 2)
	w.b.kill()
	slow := w.hold(checked, sendTo(ann)).once()
	w.down(www)
	w.wait(second)
	w.b.restart()
	w.wait(15 * second)
	away := w.fail(every[Find]).on(w.b)
	w.taker = w.b
	w.up(www)
	w.wait(15 * second)
	slow.end()
	away.end()
	w.wait(5 * minute)
	w.want(ann, "DOWN www/ssh", "UP www/ssh")
}

// A copy of the log that lacks the current outage may lack more. So it doesn't show that an earlier DOWN by turn was about this outage.
func TestLaggingCopyCoversNoOutage(t *testing.T) {
	w := newWorld(t, 1)
	e := w.uncommitted(www, events.Opened)
	w.wait(33 * second)
	w.want(ann, "DOWN www/ssh")
	w.a.deaf, w.noConsumer, w.noMajority = true, true, false
	unread := w.fail(every[ReadEvents])
	w.commit(e)
	w.wait(minute)
	w.up(www)
	w.wait(minute)
	w.a.deaf = false
	lags := w.answer(before, every[Find], Result{Outcome: Done, Found: make([]Found, 1)}).once()
	w.down(www)
	w.wait(second)
	lags.end()
	unread.end()
	w.noConsumer = false
	w.wait(5 * minute)
	w.want(ann, "DOWN www/ssh", "UP www/ssh", "DOWN www/ssh")
}
