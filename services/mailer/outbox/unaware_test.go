package outbox

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// In these stories a mailer or an arbiter acts without knowing what another one has done.

// A mailer whose copy of the log lacks the first notification doesn't send it again as an escalation.
func TestEscalationAsksForOtherFirstNotifications(t *testing.T) {
	w := newWorld(t, 1, to(bob), after(minute, ann))
	w.down(www)
	w.wait(30 * second)
	d := sentBy("z", w.log[0].Outage, w.now)
	d.Remark = events.RemarkID(d.Outage, events.Reminded, 1)
	d.Notice = events.RemarkNoticeID(d.Remark, ann)
	w.delivered[d.Notice] = d // Only the leader has it.
	w.wait(5 * minute)
	w.want(ann)
	w.wantSettled()
}

// toldBy returns the message that a node has sent an event by turn just now.
func (w *world) toldBy(node string, e Event, to string) Told {
	return Told{events.Told{By: node, About: e.told().About, Event: e.told().ID, Recipients: []string{to}, Decided: e.decided(), Time: w.now}}
}

// The sender of a slow UP learns of another incident while that is under way. The UP can't have ended it.
func TestIncidentThatIsLearnedDuringASlowEnd(t *testing.T) {
	w := newWorld(t, 1, to(pager))
	stray := w.decide(www, events.Opened)
	told := w.toldBy("z", stray, pager)
	w.down(www)
	w.wait(minute)
	slow := w.hold(checked, sendTo(pager)).once()
	w.up(www)
	w.wait(second)
	w.tell(told)
	w.wait(15 * second)
	slow.end()
	w.wait(10 * minute)
	closes := w.lastMail().letter().Subjects[0].Closes
	w.expect(len(closes) == 1 && closes[0] == stray.Outage.Outage, "the last message also ends %v", closes)
}

// A node that is cut off sends UP, and its clock is ahead. A reminder that is dated just before may have arrived after it.
func TestReminderBesideAnUnheardEnd(t *testing.T) {
	w := newWorld(t, 1)
	w.remind(hour)
	w.down(www)
	for len(w.inbox) < 2 {
		w.wait(second)
	}
	w.wait(2 * second)
	end := w.decide(www, events.Closed)
	told := w.toldBy("z", end, ann)
	w.wait(25 * second)
	w.tell(told)
	w.majorityIsBack(end)
	w.want(ann, "DOWN www/ssh", "STILL DOWN www/ssh", "UP www/ssh (correction)")
}

// An arbiter that can't read the log decides an open outage again. That is no news after the end, and doesn't hide the next outage.
func TestOutageThatIsDecidedAgainEndsWithTheFirst(t *testing.T) {
	w := newWorld(t, 2)
	w.down(www)
	w.wait(minute)
	first := w.open[check(www)]
	w.uncommitted(www, events.Opened)
	w.wait(minute)
	w.open[check(www)] = first
	w.uncommitted(www, events.Closed)
	w.wait(2 * minute)
	w.want(ann, "DOWN www/ssh", "UP www/ssh")
	w.uncommitted(www, events.Opened)
	w.wait(2 * minute)
	w.want(ann, "DOWN www/ssh", "UP www/ssh", "DOWN www/ssh")
}

// Whoever has got an UP by turn gets no reminder of that outage while an arbiter is still trying to commit its end.
func TestNoReminderWhileTheEndIsAnnounced(t *testing.T) {
	w := newWorld(t, 1)
	w.remind(5 * minute)
	w.down(www)
	w.wait(minute)
	w.uncommitted(www, events.Closed)
	w.wait(2 * minute)
	w.uncommitted(www, events.Opened)
	w.wait(3 * minute)
	w.noMajority = false
	w.wait(minute)
	w.want(ann, "DOWN www/ssh", "UP www/ssh", "DOWN www/ssh")
}

// An incident that was ended and opened again by turn is acknowledged, although an arbiter is still trying to commit that end.
func TestAcknowledgementWhileTheEndIsAnnounced(t *testing.T) {
	w := newWorld(t, 1, to(pager))
	w.down(www)
	logged := w.open[check(www)]
	w.wait(minute)
	w.uncommitted(www, events.Closed)
	w.wait(2 * minute)
	w.uncommitted(www, events.Opened)
	w.wait(3 * minute)
	w.noMajority, w.open[check(www)] = false, logged
	w.acknowledge(www)
	w.wait(minute)
	w.want(pager, "DOWN www/ssh", "UP www/ssh", "DOWN www/ssh", "ACKNOWLEDGED www/ssh")
}

// A mailer's probes get no answer, but it finds the notice in the queue and hears that another mailer is sending it. Its turn sends nothing.
func TestTurnLeavesAQueuedNoticeToItsSender(t *testing.T) {
	w := newWorld(t, 2)
	w.fail(every[Probe]).on(w.a)
	w.fail(every[Find]).on(w.b)
	w.taker, w.b.deaf = w.b, true
	slow := w.hold(checked, sendTo(ann)).on(w.b)
	refused := w.putOff(ann).on(w.a)
	w.down(www)
	for refused.hits == 0 {
		w.wait(second)
	}
	refused.end()
	w.b.deaf = false
	w.wait(15 * second)
	slow.end()
	w.wait(5 * minute)
	w.want(ann, "DOWN www/ssh")
}

// A copy of the log that lags keeps no turn from sending a new outage: it may lack the end of the one before.
func TestLaggingCopyStopsNoTurn(t *testing.T) {
	w := newWorld(t, 1)
	e := w.uncommitted(www, events.Opened)
	w.wait(33 * second)
	w.a.deaf, w.noConsumer, w.noMajority = true, true, false
	w.fail(every[ReadEvents])
	w.commit(e)
	w.wait(minute)
	w.up(www)
	w.wait(minute)
	w.answer(before, func(a Action) bool { return every[Find](a) && !needsMajority(a) }, Result{Outcome: Done})
	w.a.deaf, w.noMajority = false, true
	w.down(www)
	w.wait(2 * minute)
	w.want(ann, "DOWN www/ssh", "DOWN www/ssh")
}

// An end whose mailer has missed the beginning stops waiting for the leaders when the check is down again.
func TestUnclearEndDelaysNoNewOutage(t *testing.T) {
	w := newWorld(t, 2)
	w.b.deaf, w.noConsumer = true, true
	w.down(www)
	w.wait(5 * second)
	w.fail(every[Find]).on(w.b)
	w.fail(every[ReadRest]).on(w.b)
	w.taker, w.b.deaf = w.b, false
	w.up(www)
	w.wait(3 * second)
	w.taker = w.a
	w.down(www)
	w.wait(3 * minute)
	w.want(ann, "DOWN www/ssh", "WAS DOWN www/ssh", "8s DOWN www/ssh")
}

// A mailer thaws, and stores its failed attempt while another one is sending the same DOWN. The UP doesn't take that record along at once.
func TestLateRecordCountsAsAClaim(t *testing.T) {
	w := newWorld(t, 2)
	w.taker = w.a
	slow := w.hold(checked, sendTo(ann)).once()
	w.down(www)
	n := w.queue[events.NoticeID(w.log[0].Outage.Outage, events.Opened, ann)].Notice
	n.Waited = &events.Waited{Round: 1, Attempts: 1, Since: noon, Server: "smtp", Failure: "refused"}
	w.wait(21 * second)
	w.taker = w.b
	w.up(www)
	w.store(Store{Waiting: events.Waiting{Notice: n, For: events.ForServer, Tried: noon, Due: noon.Add(5 * second), By: "z"}}, new(Result))
	w.wait(8 * second)
	slow.end()
	w.wait(5 * minute)
	w.want(ann, "DOWN www/ssh", "UP www/ssh")
	w.wantSettled()
}

// An UP from the queue is announced like a turn if its record is slow. A mailer that hears of it late has no reason to doubt its own DOWN.
func TestLateNewsOfASlowRecord(t *testing.T) {
	w := newWorld(t, 2)
	w.taker = w.a
	w.down(www)
	w.hearLate(func() { w.up(www) })
	w.want(ann, "0s DOWN www/ssh", "7s UP www/ssh")
}

// Nor has it a reason to doubt its UP of the outage before.
func TestLateNewsOfTheNextOutage(t *testing.T) {
	w := newWorld(t, 2)
	w.taker = w.a
	w.down(www)
	w.wait(5 * minute)
	w.up(www)
	w.hearLate(func() { w.down(www) })
	w.want(ann, "DOWN www/ssh", "UP www/ssh", "DOWN www/ssh")
}

// hearLate lets b send the next event with a slow record, while a is frozen.
func (w *world) hearLate(event func()) {
	w.wait(7 * second)
	w.taker = w.b
	send, record := w.hold(checked, sendTo(ann)).once(), w.hold(before, every[Record])
	event()
	w.a.freeze()
	send.end()
	w.wait(26 * second)
	calls := w.hold(before, every[Action]).on(w.a) // No real answer comes in the very moment of the thaw.
	w.a.thaw()
	w.wait(second)
	calls.end()
	record.end()
	w.wait(10 * minute)
}

// The sender of FLAPPING dies without a record, and the other mailer has missed it. The incident is ended all the same.
func TestSteadyAfterUnrecordedFlapping(t *testing.T) {
	w := newWorld(t, 2, to(pager))
	w.taker = w.a
	w.flap(www, 3, minute)
	w.inbox, w.b.deaf = nil, true
	w.b.freeze()
	w.fail(every[Record]).on(w.a)
	w.flap(www, 1, minute)
	w.wait(11 * minute)
	w.a.kill()
	w.b.deaf = false
	w.b.thaw()
	w.b.give(Gap{})
	w.wait(hour)
	w.want(pager, "FLAPPING www/ssh", "STEADY www/ssh")
}

// A mailer has missed a reminder, and sends UP from the queue. The reminder arrives between that UP and the server's reply.
func TestUnheardReminderBeforeTheReplyToAnEnd(t *testing.T) {
	for name, c := range map[string]struct {
		cutOff time.Duration
		learns bool
	}{
		"the sender of the end learns of it":       {5 * second, true},
		"the sender of the reminder hears it late": {15 * second, false},
		"both": {15 * second, true},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 2)
			w.remind(hour)
			w.taker = w.a
			w.down(www)
			w.wait(59 * minute)
			w.b.deaf = true
			search := w.hold(before, func(a Action) bool { return every[Find](a) || every[RunCheck](a) }).on(w.b)
			reminder := w.hold(checked, sendTo(ann)).on(w.a).once()
			for reminder.hits == 0 {
				w.wait(second)
			}
			w.taker = w.b
			reply := w.hold(done, sendTo(ann)).on(w.b).once()
			news, record := w.hold(before, every[Publish]).on(w.b), w.hold(before, every[Record]).on(w.b)
			w.up(www)
			for reply.hits == 0 {
				w.wait(second)
			}
			w.wait(second)
			reminder.end()
			w.wait(second)
			reply.end()
			w.wait(c.cutOff)
			news.end()
			record.end()
			if w.taker = w.a; c.learns {
				w.b.deaf = false
				w.b.give(Gap{})
				w.wait(second)
				search.end()
			} else {
				w.b.kill()
			}
			w.wait(20 * minute)
			w.want(ann, "DOWN www/ssh", "UP www/ssh", "STILL DOWN www/ssh", "UP www/ssh (correction)")
		})
	}
}

// A sender from the queue answers the claim of a turn, but only once: its answer is a claim, too.
func TestClaimIsAnsweredOnce(t *testing.T) {
	w := newWorld(t, 1)
	w.hold(checked, sendTo(ann))
	w.down(www)
	answers := w.hold(before, every[Publish])
	claim := w.toldBy("z", w.log[0], ann)
	claim.Claim = true
	for range 3 {
		w.tell(claim)
		w.wait(second)
	}
	w.expect(answers.hits == 1, "%d answers to three claims, want 1", answers.hits)
}
