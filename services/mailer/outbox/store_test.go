package outbox

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// What is owed gets into the queue, whatever fails on the way.

// The mailer of the committing node queues at once, without a search, although no consumer hands out the event.
func TestQueuedEarly(t *testing.T) {
	w := newWorld(t, 2)
	w.noConsumer = true
	finds := w.hold(before, every[Find])
	w.down(www)
	w.want(ann, "0s DOWN www/ssh")
	w.expect(finds.hits == 0, "%d searches", finds.hits)
}

// If neither that mailer nor a consumer does, another mailer steps in.
func TestAnotherMailerStepsIn(t *testing.T) {
	w := newWorld(t, 3)
	w.noConsumer = true
	w.a.kill()
	w.down(www)
	w.wait(hour)
	w.want(ann, "20s DOWN www/ssh")
}

// The consumer gets its answer only when all notices are queued, and a call without a result doubles nothing.
func TestFanOut(t *testing.T) {
	w := newWorld(t, 1, to(ann), to(bob))
	w.lose(every[Queue]).once()
	broken := w.fail(func(a Action) bool { q, _ := a.(Queue); return q.Notice.Recipient == bob })
	w.down(www)
	w.wait(10 * second)
	w.expect(len(w.handed) == 1, "the event was answered, although a notice isn't queued")
	broken.end()
	w.wait(hour)
	w.want(ann, "0s DOWN www/ssh")
	w.want(bob, "DOWN www/ssh")
	w.wantSettled()
}

// If the remark that says why nobody is notified can't be stored, the event comes again.
func TestWithheld(t *testing.T) {
	w := newWorld(t, 1)
	w.silence("www", 0, hour)
	broken := w.fail(every[Remark])
	w.down(www)
	w.wait(45 * second)
	w.expect(len(w.handed) == 1, "the event was answered without its remark")
	broken.end()
	w.wait(minute)
	w.expect(len(w.remarks) == 1 && w.remarks[0].Cause == events.BySilence, "remarks: %+v", w.remarks)
	w.want(ann)
	w.wantSettled()
}

// An address that no notice can have holds up nobody.
func TestBadRecipientHoldsUpNobody(t *testing.T) {
	w := newWorld(t, 1, to("a b"), to(bob))
	w.flap(www, 1, minute)
	w.want(bob, "0s DOWN www/ssh", "1m0s UP www/ssh")
	w.wantSettled()
}

// A mailer that is added to an old cluster notifies of what lasts, and not of its history.
func TestHistoryIsNotSent(t *testing.T) {
	w := newWorld(t, 0)
	w.flap(db, 1, minute)
	w.commit(w.trouble(events.Began, 1))
	w.commit(w.trouble(events.Ended, 2))
	w.down(www)
	w.wait(48 * hour)
	w.start("a", nil)
	w.wait(hour)
	w.want(ann, "DOWN www/ssh")
	w.wantSettled()
}

// If a mailer dies between the notices and the remark, another one decides the same, and people are notified once.
func TestKilledBetweenNoticeAndRemark(t *testing.T) {
	w := newWorld(t, 1)
	w.remind(hour)
	w.down(www)
	w.hold(before, every[Remark]).on(w.a)
	w.wait(hour + second)
	w.expect(len(w.inbox) == 2 && len(w.remarks) == 0, "%d mails, %d remarks", len(w.inbox), len(w.remarks))
	w.a.kill()
	clear(w.ids)
	w.start("b", nil)
	w.wait(30 * minute)
	w.want(ann, "DOWN www/ssh", "STILL DOWN www/ssh")
	w.expect(len(w.remarks) == 1, "%d remarks", len(w.remarks))
}

// A mailer that hears no plain messages reads what it has missed, and doubles nothing.
func TestMissedIsRead(t *testing.T) {
	w := newWorld(t, 2, to(ann), after(5*minute, boss))
	w.b.deaf = true
	w.down(www, db)
	w.wait(minute)
	w.acknowledge(db)
	w.a.kill()
	clear(w.ids)
	w.wait(hour)
	w.wantEach(ann, []string{www, db}, "DOWN")
	w.want(boss, "5m0s DOWN www/ssh")
}

// A table that lacks the deliveries doesn't become a storm of notifications: the leaders are asked first.
func TestIncompleteReadDoublesNothing(t *testing.T) {
	w := newWorld(t, 1, to("rota/ops"), after(minute, boss))
	w.down(www)
	w.wait(hour)
	w.fail(every[ReadRest])
	clear(w.ids)
	w.a.restart()
	w.wait(hour)
	w.want(ann, "DOWN www/ssh")
	w.want(boss, "DOWN www/ssh")
}

// The end reaches people even if the log of deliveries has forgotten the beginning.
func TestEndOfAForgottenBeginning(t *testing.T) {
	w := newWorld(t, 1)
	w.down(www)
	w.wait(25 * hour)
	w.deliveries = nil
	clear(w.delivered)
	w.a.restart()
	w.wait(hour)
	w.up(www)
	w.wait(minute)
	w.want(ann, "DOWN www/ssh", "UP www/ssh")
}

// IsNotified agrees with the catalog.
func TestIsNotified(t *testing.T) {
	w := newWorld(t, 0, to(ann), events.Recipient{Address: bob, Hosts: []string{"db"}}, events.Recipient{Address: hook, Tests: []string{"ping"}})
	w.edit(func(c *events.Contribution) { c.Checks[0].Recipients = []string{cat} })
	for c := range w.catalog.Checks {
		for _, to := range []string{ann, bob, cat, hook, boss} {
			want := slices.Contains(w.catalog.RecipientsOf(c), to)
			w.expect(oncall.IsNotified(w.catalog, c, to) == want, "%s, %s: want %t", c, to, want)
		}
	}
}

// IsNotified is asked for each recipient and check of a host, so it makes no list. This test counts allocations, and isn't parallel.
func TestIsNotifiedMakesNoList(t *testing.T) {
	c := events.Merge([]events.Contribution{{Node: "a", Recipients: []events.Recipient{to(ann), to(bob), to(cat)}}})
	if n := testing.AllocsPerRun(10, func() { oncall.IsNotified(c, check(www), cat) }); n > 0 {
		t.Errorf("%v allocations", n)
	}
}

// unstoredEnd plays an outage whose UP mailer a sends. The others hear its delivery, but the log doesn't store it, and a gets no answer.
func unstoredEnd(w *world) {
	w.down(www)
	w.wait(minute)
	w.hold(before, func(a Action) bool {
		r, ok := a.(Record)
		if ok {
			w.tell(Delivered{Delivery: r.Deliveries[0]})
		}
		return ok
	}).once()
	w.up(www)
}

// A delivery that was only heard isn't lost with its sender. Otherwise the end would be owed again once all who heard it have restarted.
func TestHeardDeliveryIsStored(t *testing.T) {
	for name, fault := range map[string]func(*world){
		"its task comes again":      func(w *world) { w.a.kill(); w.wait(ackWait + second) },
		"its sender gets that task": func(w *world) { w.a.restart(); w.taker = w.c; w.wait(ackWait + second) },
		"its task is gone":          func(w *world) { w.a.kill(); clear(w.queue); w.wait(2 * minute) },
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 3)
			unstoredEnd(w)
			fault(w)
			w.expect(len(w.deliveries) == 2 && w.deliveries[1].By == "a", "deliveries: %+v", w.deliveries)
			w.flap(www, 1, 5*second)
			clear(w.ids)
			for _, n := range slices.Clone(w.nodes) {
				n.restart()
			}
			w.wait(10 * minute)
			w.want(ann, "DOWN www/ssh", "UP www/ssh", "DOWN www/ssh", "UP www/ssh")
		})
	}
}

// While the log has each delivery, only its sender stores it, also when mailers start or reconnect.
func TestDeliveryIsStoredOnce(t *testing.T) {
	w := newWorld(t, 3)
	records := 0
	w.hold(before, func(a Action) bool {
		if every[Record](a) {
			records++
		}
		return false
	})
	w.flap(www, 1, 5*second)
	w.a.give(Gap{})
	w.c.restart()
	w.wait(10 * minute)
	w.expect(records == 2, "%d calls to store two deliveries", records)
}

// If one mailer was heard giving a notice up, and another one sending it, the log gets that it was sent.
func TestHeardSentOutweighsFailed(t *testing.T) {
	w := newWorld(t, 1)
	for _, how := range []events.Outcome{events.Failed, events.Sent, events.Failed} {
		w.tell(Delivered{Notice: "n", Bulletin: "report", Recipient: ann, Outcome: how, Time: w.now, By: "z"})
	}
	w.wait(2 * minute)
	w.expect(len(w.deliveries) == 1 && w.deliveries[0].Outcome == events.Sent, "deliveries: %+v", w.deliveries)
}

// Without a majority all copies of the log may lack an outage. A mailer that has started then reads everything again when the leaders are back.
func TestCopiesLagUntilTheMajorityIsBack(t *testing.T) {
	w := newWorld(t, 1)
	w.remind(10 * minute)
	w.down(www)
	w.wait(minute)
	log := w.log
	w.noMajority, w.log = true, nil
	w.a.restart()
	w.wait(3 * minute)
	w.noMajority, w.log = false, log
	w.wait(7 * minute)
	w.want(ann, "DOWN www/ssh", "10m0s STILL DOWN www/ssh")
}

// A mailer that knows nothing of a warning's end may queue its beginning afterwards. That opens no incident.
func TestWarningQueuedAfterItsEnd(t *testing.T) {
	w := newWorld(t, 1, to(pager))
	begins := events.Bulletin{Key: "w1", Incident: "w1", Kind: events.BulletinWarning, Title: "disk", Text: "full\n", Time: w.now}
	ends := begins
	ends.Key, ends.Ends = "w1-end", true
	w.a.give(Bulletin{Bulletin: ends, To: pager})
	w.wait(second)
	w.a.give(Bulletin{Bulletin: begins, To: pager})
	w.wait(minute)
	w.want(pager, "BULLETIN w1-end")
}

// Only an event whose own notices are about to be sent is under way. Any other one must not wait.
func TestUnderWay(t *testing.T) {
	w := newWorld(t, 2)
	w.noConsumer, w.taker = true, w.a
	send := w.hold(before, every[Send])
	opened := w.decide(www, events.Opened)
	w.expect(!w.b.UnderWay(opened), "an unknown event is under way")
	w.commit(opened)
	w.expect(w.b.UnderWay(opened), "another mailer has queued a notice, but its event isn't under way")
	w.expect(!w.b.UnderWay(w.decide(www, events.Closed)), "an end is under way because its beginning is")
	w.expect(!w.b.UnderWay(w.decide(www, events.Opened)), "an outage is under way because the one before is")
	send.end()
	w.wait(second)
	w.expect(!w.b.UnderWay(opened), "an event is under way after its notices were sent")
}
