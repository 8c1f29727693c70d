package outbox

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/quiet"
)

// Without the bus the mailers take turns.

// uncommitted lets the majority be lost, and an arbiter decide an event.
func (w *world) uncommitted(name string, e events.Event) Event {
	w.noMajority = true
	event := w.decide(name, e)
	w.announce(event)
	return event
}

// majorityIsBack commits events at last.
func (w *world) majorityIsBack(all ...Event) {
	w.noMajority = false
	for _, e := range all {
		w.commit(e)
	}
	w.wait(10 * minute)
}

// claimsElsewhere is another mailer that claims the turn of an event, and renews that for so long.
func (w *world) claimsElsewhere(e Event, lasts time.Duration) {
	for ; lasts >= 0; lasts -= turnRenew {
		w.tell(Told{events.Told{By: "0", About: e.told().About, Event: e.told().ID, Claim: true, Time: w.now}})
		w.wait(min(lasts, turnRenew))
	}
}

// A trouble that can't be committed is sent 30 s after it was decided, by one mailer.
func TestNoMajorityToldLate(t *testing.T) {
	w := newWorld(t, 2)
	w.noMajority = true
	w.announce(w.trouble(events.Began, 1))
	w.wait(5 * minute)
	w.want(ann, "31s BEGAN x")
}

// Who was notified without a majority isn't when the event is committed, and the others are. A restart forgets none of that.
func TestToldInPart(t *testing.T) {
	w := newWorld(t, 1, to(ann), to(bob))
	later := w.putOff(bob)
	e := w.uncommitted(www, events.Opened)
	w.wait(minute)
	later.end()
	w.a.restart()
	w.majorityIsBack(e)
	w.up(www)
	w.wait(minute)
	w.want(ann, "31s DOWN www/ssh", "UP www/ssh")
	w.want(bob, "DOWN www/ssh", "UP www/ssh")
	w.expect(len(w.deliveries) == 4, "%d deliveries", len(w.deliveries))
}

// If another arbiter commits the outage under its own id, people aren't notified again, and the incident ends under the first id.
func TestCommittedUnderAnotherID(t *testing.T) {
	w := newWorld(t, 2, to(pager))
	first := w.uncommitted(www, events.Opened)
	w.wait(minute)
	w.logged[first.Outage.ID] = true // Its arbiter stops announcing it.
	w.majorityIsBack(w.decide(www, events.Opened))
	w.up(www)
	w.wait(hour)
	w.want(pager, "DOWN www/ssh", "UP www/ssh")
	w.expect(len(w.incidents()) == 0, "incidents: %q", w.incidents())
}

// An earlier outage of which people were notified without a majority doesn't hide the next one.
func TestSecondTimeWithoutMajority(t *testing.T) {
	w := newWorld(t, 2)
	for range 2 {
		e := w.uncommitted(www, events.Opened)
		w.wait(minute)
		w.majorityIsBack(e)
		w.up(www)
		w.wait(minute)
	}
	w.want(ann, "31s DOWN www/ssh", "UP www/ssh", "12m31s DOWN www/ssh", "UP www/ssh")
}

// Nor does it after a power cut, when the only node that starts can't read that the first one has ended.
func TestSecondTimeAfterARestartWithoutTheLogs(t *testing.T) {
	w := newWorld(t, 1)
	first := w.uncommitted(www, events.Opened)
	w.wait(minute)
	w.majorityIsBack(first)
	w.up(www)
	w.wait(minute)
	w.fail(every[ReadEvents])
	w.fail(every[Find])
	w.a.restart()
	w.uncommitted(www, events.Opened)
	w.wait(2 * minute)
	w.want(ann, "31s DOWN www/ssh", "UP www/ssh", "DOWN www/ssh")

	w.uncommitted(www, events.Opened) // Another arbiter decides the same.
	w.wait(15 * minute)
	w.want(ann, "31s DOWN www/ssh", "UP www/ssh", "DOWN www/ssh")
}

// A silence also counts without a majority, and an end goes only to those who got the beginning.
func TestSilencedWithoutMajority(t *testing.T) {
	w := newWorld(t, 2, to(ann))
	w.silence("db", 0, hour)
	w.down(www)
	w.edit(func(c *events.Contribution) { c.Recipients = append(c.Recipients, to(bob)) })
	w.wait(minute)
	w.uncommitted(db, events.Opened)
	w.uncommitted(www, events.Closed)
	w.wait(5 * minute)
	w.want(ann, "DOWN www/ssh", "1m31s UP www/ssh")
	w.want(bob)
}

// Many outages are few mails, and no mailer tries an address again that is refused for good.
func TestStormWithoutMajority(t *testing.T) {
	w := newWorld(t, 2, to(ann), to(bob))
	dead := w.refuse(sendTo(bob), Failure{Fault: BadAddress})
	names := w.many(20, "h%d/ssh")
	for _, name := range names {
		w.uncommitted(name, events.Opened)
	}
	w.wait(2 * minute)
	hits := dead.hits
	w.wait(2 * minute)
	n := w.wantEach(ann, names, "DOWN")
	w.expect(n <= 5 && dead.hits == hits, "%d mails; %d attempts for bob, then %d", n, hits, dead.hits)
}

// After each refusal the delay before the next turn grows.
func TestSlowerAndSlower(t *testing.T) {
	w := newWorld(t, 1, to(ann), to(bob))
	later := w.putOff(bob)
	w.uncommitted(www, events.Opened)
	w.wait(3 * minute)
	w.expect(later.hits >= 4 && later.hits <= 7, "%d attempts", later.hits)
	later.end()
	w.wait(70 * second)
	w.want(ann, "DOWN www/ssh")
	w.want(bob, "DOWN www/ssh")
}

// A service that hangs delays neither this outage's mails nor the next outage's.
func TestHangingChannelsWithoutMajority(t *testing.T) {
	w := newWorld(t, 1, to(ann), to(hook))
	w.hold(before, sendTo(hook))
	w.uncommitted(www, events.Opened)
	w.wait(10 * second)
	w.uncommitted(db, events.Opened)
	w.wait(minute)
	w.want(ann, "31s DOWN www/ssh", "41s DOWN db/ssh")
}

// If the mailer whose turn it is stands still, another one takes over, and the first completes nothing afterwards.
func TestLookAgain(t *testing.T) {
	w := newWorld(t, 2)
	slow := w.hold(before, sendTo(ann)).once()
	w.uncommitted(www, events.Opened)
	w.wait(35 * second)
	first := w.a
	if len(first.sending) == 0 {
		first = w.b
	}
	first.freeze()
	w.wait(2 * minute)
	w.want(ann, "DOWN www/ssh")
	slow.end()
	first.thaw()
	w.wait(5 * minute)
	w.want(ann, "DOWN www/ssh")
}

// Claims name only mail addresses, as mailers of format 3 expect.
func TestOlderMailersCanReadClaims(t *testing.T) {
	w := newWorld(t, 1, to(ann), to(hook))
	claims := 0
	w.hold(before, func(a Action) bool {
		p, _ := a.(Publish)
		if m, ok := p.Message.(*events.Told); ok && (m.Claim || slices.Contains(m.Recipients, ann)) {
			claims++
			w.expect(slices.Equal(m.Recipients, []string{ann}), "%+v", m)
		}
		return false
	})
	w.uncommitted(www, events.Opened)
	w.wait(minute)
	w.expect(claims >= 2 && len(w.inbox) == 2, "%d claims and reports, %d messages", claims, len(w.inbox))
}

// If the notices of a committed event can't be queued, people are notified by turn, and not again when they can.
func TestCommittedButNotQueued(t *testing.T) {
	w := newWorld(t, 3)
	broken := w.fail(every[Queue])
	w.down(www)
	w.wait(minute)
	w.want(ann, "DOWN www/ssh")
	w.expect(w.problems[QueueProblem], "it isn't reported")
	broken.end()
	w.wait(hour)
	w.want(ann, "DOWN www/ssh")
	w.wantSettled()
	w.expect(!w.problems[QueueProblem] && len(w.deliveries) == 1, "%v, %d deliveries", w.problems, len(w.deliveries))
}

// So they are if the majority is lost in the moment of the commit.
func TestCommittedButNotRead(t *testing.T) {
	w := newWorld(t, 2)
	w.noMajority = true
	w.a.kill()
	w.down(www)
	w.wait(minute)
	w.want(ann, "DOWN www/ssh")
	w.majorityIsBack()
	w.want(ann, "DOWN www/ssh")
	w.wantSettled()
}

// A node that was cut off may have nothing to queue when it is back.
func TestQueueProblemEndsWithTheCut(t *testing.T) {
	w := newWorld(t, 1, to(ann), to(bob))
	slow := w.hold(before, func(a Action) bool { w.noMajority = w.noMajority || sendTo(ann)(a); return sendTo(ann)(a) }).once()
	w.down(www)
	w.wait(40 * second)
	slow.end()
	w.tell(Gap{})
	w.tell(Gap{Complete: true})
	w.wait(10 * second)
	w.expect(w.problems[QueueProblem], "it isn't reported while there is no majority")
	w.noMajority = false
	w.wait(30 * second) // until the logs are read again
	w.expect(!w.problems[QueueProblem], "it is still reported")
}

// If the majority is lost after the notices were queued, those are notified by turn whose notices no mailer has taken.
func TestQueuedButNotTaken(t *testing.T) {
	w := newWorld(t, 2, to(ann), to(bob))
	slow := w.hold(before, func(a Action) bool { w.noMajority = w.noMajority || sendTo(ann)(a); return sendTo(ann)(a) }).once()
	w.down(www)
	w.wait(minute)
	w.want(bob, "DOWN www/ssh")
	slow.end()
	w.majorityIsBack()
	w.want(ann, "1m0s DOWN www/ssh")
	w.want(bob, "DOWN www/ssh")
}

// A notice from the queue and a turn of the same mailer are one mail, also if the first attempt fails.
func TestTwoWaysSendOneMail(t *testing.T) {
	w := newWorld(t, 1, to(ann), to(bob))
	slow := w.hold(checked, every[Send])
	w.refuse(sendTo(bob), Failure{}).once()
	e := w.uncommitted(www, events.Opened)
	w.wait(32 * second)
	w.noMajority = false
	w.commit(e)
	w.wait(5 * second)
	slow.end()
	w.wait(hour)
	w.want(ann, "DOWN www/ssh")
	w.want(bob, "DOWN www/ssh")
	w.wantSettled()
}

// A notice from the queue waits while another mailer notifies people of its event, but not for ever.
func TestAwaitClaim(t *testing.T) {
	w := newWorld(t, 2, to(ann), to(bob))
	slow := w.hold(checked, sendTo(ann)).once()
	w.hold(before, sendTo(bob)).once()
	e := w.uncommitted(www, events.Opened)
	w.wait(35 * second)
	if w.noMajority, w.taker = false, w.a; len(w.a.sending) > 0 {
		w.taker = w.b
	}
	w.commit(e)
	w.wait(10 * second)
	slow.end()
	w.wait(minute)
	w.want(ann, "45s DOWN www/ssh")
	w.want(bob, "DOWN www/ssh")
}

// A mailer that was cut off asks the others whom they have notified, before it handles an old event.
func TestWaitForAnswers(t *testing.T) {
	w := newWorld(t, 1)
	e := w.uncommitted(www, events.Opened)
	w.wait(minute)
	w.a.give(Stop{})
	w.start("b", nil)
	w.a.deaf = true
	w.majorityIsBack(e)
	w.want(ann, "DOWN www/ssh")
	w.wantSettled()
}

// Only time in which the process ran counts towards the 30 s after which people are notified without the queue.
func TestPauseRestartsTheCount(t *testing.T) {
	w := newWorld(t, 1)
	w.noMajority = true
	w.down(www)
	w.wait(25 * second)
	w.a.freeze()
	w.wait(35 * second)
	w.a.thaw()
	w.wait(29 * second)
	w.want(ann)
	w.wait(20 * second)
	w.want(ann, "DOWN www/ssh")
}

// A node that is cut off sends no retry, escalation or reminder by turn.
func TestTurnsAreOnlyForEvents(t *testing.T) {
	w := newWorld(t, 1, to(ann), to(bob), after(minute, boss))
	w.remind(10 * minute)
	w.putOff(bob).once()
	w.down(www)
	w.noMajority = true
	w.wait(15 * minute)
	w.expect(len(w.inbox) == 1, "%d mails without a majority", len(w.inbox))
	w.noMajority = false
	w.wait(minute)
	w.expect(len(w.mails(ann)) == 2 && len(w.mails(bob)) == 1 && len(w.mails(boss)) == 1, "%d mails afterwards", len(w.inbox))
}

// People are notified although the journal can't be written, and it gets all that it lacks when it can.
func TestJournalOutlivesAFailingDisk(t *testing.T) {
	w := newWorld(t, 1)
	full := w.fail(every[Journal])
	e := w.uncommitted(www, events.Opened)
	w.wait(minute)
	full.end()
	w.wait(2 * minute)
	w.a.restart()
	w.majorityIsBack(e)
	w.want(ann, "31s DOWN www/ssh")
}

// A journal that couldn't be written is written soon after the disk works again: until then a restart would lose who is owed the end.
func TestJournalCatchesUp(t *testing.T) {
	w := newWorld(t, 1)
	full := w.fail(every[Journal])
	w.uncommitted(www, events.Opened)
	w.wait(35 * second)
	full.end()
	w.wait(6 * second)
	w.expect(len(w.a.disk) == 1, "the journal has %+v", w.a.disk)
}

// The turn of an end waits for another mailer's turn of the beginning.
func TestEndWaitsForTheTurnOfItsBeginning(t *testing.T) {
	w := newWorld(t, 1)
	w.hold(before, every[Queue])
	w.down(www)
	w.wait(second)
	w.announce(w.decide(www, events.Closed))
	w.claimsElsewhere(w.log[0], 40*second)
	w.sentElsewhere(w.log[0], w.now, ann)
	w.wait(minute)
	w.want(ann, "UP www/ssh")
}

// The turn of a beginning doesn't begin while another mailer says that it is over.
func TestBeginningWaitsForTheTurnOfItsEnd(t *testing.T) {
	w := newWorld(t, 1)
	w.fail(every[Queue])
	w.down(www)
	w.wait(second)
	end := w.decide(www, events.Closed)
	w.announce(end)
	w.claimsElsewhere(end, 40*second)
	w.sentElsewhere(end, w.now, ann)
	w.wait(minute)
	w.want(ann)
}

// A mailer that goes on claiming a beginning holds up the turn of the end only for a while.
func TestEndWaitsNotForEver(t *testing.T) {
	w := newWorld(t, 1)
	w.hold(before, every[Queue])
	w.down(www)
	w.wait(second)
	w.announce(w.decide(www, events.Closed))
	w.claimsElsewhere(w.log[0], 90*second)
	w.want(ann, "WAS DOWN www/ssh")
}

// A late reminder doesn't say that an outage is over while another mailer's turn does.
func TestReminderWaitsForTheTurnOfItsEnd(t *testing.T) {
	w := newWorld(t, 1)
	w.silence("www", 0, minute)
	w.down(www)
	slow := w.hold(before, func(a Action) bool { f, ok := a.(Find); return ok && len(w.queue) > 0 && len(f.Notices) > 0 }).once()
	w.wait(minute + second/2)
	end := w.decide(www, events.Closed)
	w.claimsElsewhere(end, 0)
	w.commit(end)
	slow.end()
	w.wait(10 * second)
	w.sentElsewhere(end, w.now, ann)
	w.wait(minute)
	w.want(ann)
}

// The turn of an end waits for a mailer that keeps its claim on the beginning: its message may say it all.
func TestTurnWaitsForAClaimOfItsBeginning(t *testing.T) {
	w := newWorld(t, 1)
	w.putOff(ann).once()
	w.down(www)
	id := events.NoticeID(w.log[0].Outage.Outage, events.Opened, ann)
	claim := *w.records[id].Record
	w.uncommitted(www, events.Closed)
	for range 12 {
		claim.For, claim.Tried, claim.By, claim.Notice.Waited = events.ForTime, w.now, "z", new(*claim.Notice.Waited)
		claim.Notice.Waited.Round++
		w.tell(Waits{Waiting: claim})
		w.wait(4 * second)
	}
	w.want(ann)
	w.wait(6 * minute)
	w.want(ann, "WAS DOWN www/ssh")
}

// An arbiter that was frozen announces an outage that the others have committed and ended meanwhile. Its mailer needs some seconds to reach
// them again. Neither the pause nor the time before a start counts towards the 30 s after which it takes a turn.
func TestTurnWaitsAfterAPauseOrAStart(t *testing.T) {
	for name, away := range map[string]func(*world){
		"pause": func(w *world) { w.a.freeze(); w.wait(75 * second); w.a.thaw() },
		"start": func(w *world) { w.wait(75 * second); w.a.restart() },
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 1)
			w.noMajority = true
			e := w.decide(www, events.Opened)
			away(w)
			w.announce(e)
			w.wait(29 * second)
			w.want(ann)
			w.wait(5 * second)
			w.want(ann, "DOWN www/ssh")
		})
	}
}

// A claim that is older than a long pause permits nothing: the others have stopped waiting for its owner.
func TestPauseEndsATurn(t *testing.T) {
	w := newWorld(t, 1)
	slow := w.hold(before, sendTo(ann)).once()
	w.uncommitted(www, events.Opened)
	w.wait(32 * second)
	w.a.freeze()
	w.wait(25 * second)
	slow.end() // The last check comes before the first step.
	w.a.thaw()
	w.wait(20 * second)
	w.want(ann)
	w.wait(minute)
	w.want(ann, "DOWN www/ssh")
}

// FLAPPING that follows an end says that the check is up, also if that end isn't committed yet.
func TestFlappingAfterAnUncommittedEnd(t *testing.T) {
	w := newWorld(t, 2)
	w.flap(www, quiet.FlapsAfter-1, 20*second)
	w.hold(before, sendTo(ann)).once()
	w.down(www)
	w.wait(second)
	w.a.kill()
	w.sentElsewhere(w.decide(www, events.Closed), w.now, ann)
	w.wait(25 * second)
	m := w.lastMail()
	w.expect(m.says() == "FLAPPING www/ssh" && !m.Items[0].Closed.IsZero(), "the last message is %s, closed at %v", m.says(), m.Items[0].Closed)
}

// A machine that stalls again and again still takes its turn.
func TestTurnBetweenPauses(t *testing.T) {
	w := newWorld(t, 1)
	w.uncommitted(www, events.Opened)
	for range 3 {
		w.wait(20 * second)
		w.a.freeze()
		w.wait(6 * second)
		w.a.thaw()
	}
	w.want(ann, "DOWN www/ssh")
}

// A turn for an end doesn't make its mailer the one that says WAS DOWN with the beginning: another mailer may have the task of that end.
func TestBeginningIsLeftToTheTaskOfItsEnd(t *testing.T) {
	w := newWorld(t, 1)
	w.putOff(ann).once()
	w.down(www)
	w.hold(before, every[Probe])
	w.hold(before, every[Queue])
	w.up(www)
	end := w.a.rows[events.NoticeID(w.log[0].Outage.Outage, events.Closed, ann)]
	w.a.take(end, &hand{turn: &turn{}})
	w.wait(20 * second)
	w.want(ann)
}

// Somebody who has got DOWN by turn loses nothing by waiting: an election and a copy that catches up may pass before the log says whether
// the committed outage is the same.
func TestSameOutageIsKnownLate(t *testing.T) {
	w := newWorld(t, 1)
	first := w.uncommitted(www, events.Opened)
	w.wait(minute)
	w.logged[first.Outage.ID], w.noMajority = true, false
	away := w.fail(every[Find])
	w.down(www)
	w.wait(20 * second)
	away.end()
	w.wait(minute)
	w.want(ann, "31s DOWN www/ssh")
}

// Without the log, what somebody has got last decides whether an outage is news, whichever outage seems to have begun last.
func TestLastMessageDecidesWhatIsNews(t *testing.T) {
	w := newWorld(t, 1)
	w.fail(every[Find])
	lasting := w.decide(www, events.Opened)
	w.wait(second)
	w.decide(www, events.Opened)
	w.sentElsewhere(w.decide(www, events.Closed), w.now, ann)
	w.wait(minute)
	w.sentElsewhere(lasting, w.now, ann)
	w.wait(minute)
	w.uncommitted(www, events.Opened)
	w.wait(2 * minute)
	w.want(ann)
}

// The end of a trouble waits for another mailer's turn which says that it has grown.
func TestEndWaitsForTheTurnOfAGrowth(t *testing.T) {
	w := newWorld(t, 1)
	w.commit(w.trouble(events.Began, 1))
	w.wait(minute)
	grew := w.trouble(events.Grew, 2)
	w.claimsElsewhere(grew, 0)
	w.commit(w.trouble(events.Ended, 3))
	w.wait(5 * second)
	w.expect(len(w.inbox) == 1, "the end has overtaken the turn")
	w.sentElsewhere(grew, w.now, ann)
	w.wait(minute)
	w.expect(len(w.inbox) == 2, "%d messages, want the beginning and the end", len(w.inbox))
}

// A beginning that has arrived after a later end is no longer the last message if its own end has followed. So the next outage is news.
func TestOutageAfterALateBeginningAndItsEnd(t *testing.T) {
	w := newWorld(t, 1)
	w.fail(every[Find])
	first := w.decide(www, events.Opened)
	w.wait(second)
	w.decide(www, events.Opened)
	w.sentElsewhere(w.decide(www, events.Closed), w.now, ann)
	w.wait(minute)
	w.sentElsewhere(first, w.now, ann)
	w.wait(minute)
	w.open[check(www)] = *first.Outage
	w.sentElsewhere(w.decide(www, events.Closed), w.now, ann)
	w.wait(minute)
	w.uncommitted(www, events.Opened)
	w.wait(2 * minute)
	w.want(ann, "DOWN www/ssh")
}
