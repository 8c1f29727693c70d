package outbox

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The leaders answer late, or not at all.

// searchSlowly begins a search for a notice, whose answer arrives when the fault ends.
func (n *node) searchSlowly(id string) *fault {
	slow := n.w.hold(done, every[Find]).once()
	n.soon(func() {
		n.find(n.topics[topicKey{check: check(www)}], []string{id}, time.Time{}, func(map[string]Found) {})
	})
	n.give(Tick{})
	n.w.wait(0)
	return slow
}

// A search that hasn't found a notice says nothing about its next row. Otherwise it would pass for sent, and a bare UP would follow.
func TestOldAnswerAboutANewRow(t *testing.T) {
	w := newWorld(t, 2)
	w.taker, w.noConsumer = w.b, true
	w.hold(before, every[Send])
	first := w.hold(before, every[Queue]).once()
	w.down(www)
	id := events.NoticeID(w.log[0].Outage.Outage, events.Opened, ann)
	old := w.a.rows[id]
	slow := w.a.searchSlowly(id)
	w.a.move(old, absent)
	r := w.a.rowOf(row{id: id, to: ann, story: old.story, step: 1})
	w.a.move(r, queued)
	r.sure = true
	slow.end()
	w.expect(first.hits == 1 && r.state == queued, "the row is %+v", r)
}

// A search that has found a notice in the queue counts, although its row was dropped meanwhile.
func TestFoundAfterItsRowWasDropped(t *testing.T) {
	w := newWorld(t, 2)
	w.taker, w.noConsumer = w.b, true
	w.hold(before, every[Send])
	w.down(www)
	id := events.NoticeID(w.log[0].Outage.Outage, events.Opened, ann)
	slow := w.a.searchSlowly(id)
	w.a.move(w.a.rows[id], absent)
	w.hold(before, every[Queue])
	slow.end()
	r := w.a.rows[id]
	w.expect(r != nil && r.state == queued, "the row is %+v", r)
}

// A mailer that is cut off sends DOWN without an answer. The end is dated a moment later, and may have been first.
func TestDownWithoutAnAnswerBeforeAnUnheardEnd(t *testing.T) {
	w := newWorld(t, 1)
	w.refuse(sendTo(ann), Failure{Fault: Withdrawn}).once() // So it is handed out again.
	cut := w.fail(func(a Action) bool { return every[Find](a) || every[ReadEvents](a) })
	w.down(www)
	w.wait(14 * second)
	w.noConsumer = true
	w.want(ann, "DOWN www/ssh")
	w.a.deaf = true
	w.up(www)
	w.record(sentBy("z", w.log[1].Outage, w.now))
	w.wait(minute)
	w.unhanded, w.a.deaf = nil, false
	cut.end()
	w.wait(2 * minute)
	w.want(ann, "DOWN www/ssh", "UP www/ssh (correction)")
}

// warningIsHandedOutAgain restarts the mailer that has the task of a warning, and lets all searches fail.
func (w *world) warningIsHandedOutAgain() *fault {
	w.hold(before, every[Send]).once()
	w.a.give(Bulletin{Key: "w1", Incident: "w1", Kind: events.BulletinWarning, Title: "disk", Text: "full\n", Time: w.now, To: pager})
	w.wait(second)
	cut := w.fail(every[Find])
	w.a.restart()
	return cut
}

// A warning that is handed out again opens no incident without the leaders' answer: it may have ended, and would get no correction.
func TestWarningWaitsForAnAnswer(t *testing.T) {
	w := newWorld(t, 1, to(pager))
	cut := w.warningIsHandedOutAgain()
	w.wait(2 * minute)
	w.want(pager)
	cut.end()
	w.wait(minute)
	w.want(pager, "BULLETIN w1")
}

// A turn leaves a notice to the queue if any probe says that the queue works, although its own got no answer.
func TestTurnAfterALostProbe(t *testing.T) {
	w := newWorld(t, 2, to(ann), to(bob))
	w.taker, w.noConsumer = w.b, true
	slow := w.hold(checked, every[Send]).on(w.b)
	probes := w.fail(every[Probe]).on(w.a)
	w.down(www)
	w.b.deaf = true
	w.wait(32*second + second/2)
	probes.end()
	w.hold(before, every[Probe]).once()
	w.wait(5 * second)
	slow.end()
	w.wait(minute)
	w.want(ann, "DOWN www/ssh")
	w.want(bob, "DOWN www/ssh")
}

// That wait has an end.
func TestWarningWaitsNotForEver(t *testing.T) {
	w := newWorld(t, 1, to(pager))
	w.warningIsHandedOutAgain()
	w.wait(11 * minute)
	w.want(pager, "BULLETIN w1")
}

// An end that was heard at once has waited for a DOWN that left without an answer. Nor is anybody asked about that DOWN again and again.
func TestDownWithoutAnAnswerIsNotCorrected(t *testing.T) {
	w := newWorld(t, 2)
	w.refuse(sendTo(ann), Failure{Fault: Withdrawn}).once()
	cut := w.fail(every[Find])
	w.down(www)
	w.wait(12 * second)
	w.want(ann, "DOWN www/ssh")
	asked := cut.hits
	w.wait(3 * second)
	w.expect(cut.hits == asked, "%d more searches", cut.hits-asked)
	cut.end()
	w.taker = w.a
	w.up(www)
	w.wait(5 * minute)
	w.want(ann, "DOWN www/ssh", "UP www/ssh")
}

// A reminder that is the first notification looks for the plain one, which a mailer that it can't hear may have queued.
func TestFirstReminderLooksForThePlainNotice(t *testing.T) {
	w := newWorld(t, 2)
	w.silence(www, 0, minute)
	w.down(www)
	slow := w.hold(before, every[Queue])
	w.wait(minute + second)
	o := *w.log[0].Outage
	w.a.deaf, w.taker = true, w.b
	plain := w.hold(checked, every[Send]).once()
	w.enqueue(events.Notice{ID: events.NoticeID(o.Outage, events.Opened, ann), Recipient: ann, Created: w.now, Outage: o})
	w.wait(0)
	w.a.deaf, w.taker = false, w.a
	slow.end()
	w.wait(second)
	plain.end()
	w.wait(minute)
	w.want(ann, "DOWN www/ssh")
}
