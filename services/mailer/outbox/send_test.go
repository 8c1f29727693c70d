package outbox

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Nothing is lost, and nothing is doubled, on the way from the queue to the inbox.

// The delay is 5 s, and doubles up to 15 min, for any number of attempts.
func TestDelay(t *testing.T) {
	for attempts, want := range map[int]time.Duration{0: 5 * second, 1: 5 * second, 2: 10 * second, 8: 640 * second, 9: 15 * minute, 1 << 30: 15 * minute} {
		if got := DefaultTiming.Delay(attempts); got != want {
			t.Errorf("after %d attempts: %v, want %v", attempts, got, want)
		}
	}
}

// After a failure a notice is given up or waits, by the reply and its age.
func TestDecide(t *testing.T) {
	for name, c := range map[string]struct {
		f          Failure
		age, again time.Duration // 0: it is given up
	}{
		"put off":                   {Failure{}, hour, 15 * minute},
		"wrong settings":            {Failure{Fault: BadSettings}, hour, 15 * minute},
		"the server is away":        {Failure{Waits: events.ForServer}, hour, minute},
		"the service asks for time": {Failure{After: hour}, hour, hour},
		"the last attempt":          {Failure{}, 24*hour - minute, minute},
		"too old":                   {Failure{}, 24 * hour, 0},
		"no such address":           {Failure{Fault: BadAddress, Text: "550"}, 0, 0},
	} {
		if why, again := DefaultTiming.decide(&c.f, false, 20, c.age, 24*hour, c.age); again != c.again || (why != "") != (again == 0) {
			t.Errorf("%s: %q, again in %v", name, why, again)
		}
	}
}

// A notice is tried for a day. Then it is given up and recorded, and younger ones are sent when the server takes them.
func TestDownForADay(t *testing.T) {
	w := newWorld(t, 1)
	away := w.putOff(ann)
	w.down(www)
	w.wait(12 * hour)
	w.down(db)
	w.wait(12*hour + second)
	w.expect(len(w.deliveries) == 1 && w.deliveries[0].Outcome == events.Failed, "deliveries: %+v", w.deliveries)
	away.end()
	w.wait(16 * minute)
	w.up(www)
	w.wait(minute)
	w.want(ann, "DOWN db/ssh", "WAS DOWN www/ssh")
	w.wantSettled()
}

// While a server is away, one notice is tried at a time. When it is back, all are sent at once.
func TestServerWasAway(t *testing.T) {
	w := newWorld(t, 3)
	names := w.many(50, "h%d/ssh")
	away := w.serverAway()
	w.down(names...)
	w.wait(30 * minute)
	w.attempts = 0
	w.wait(10 * minute)
	w.expect(w.attempts >= 9 && w.attempts <= 20, "%d attempts in 10 min", w.attempts)
	away.end()
	w.wait(minute + 5*second)
	w.wantEach(ann, names, "DOWN")
	w.wantSettled()
}

// A server that is known to be back is tried at once.
func TestRecovered(t *testing.T) {
	w := newWorld(t, 1)
	later := w.putOff(ann)
	w.down(www)
	w.wait(hour)
	later.end()
	w.tell(Recovered{ann})
	w.wait(second)
	w.want(ann, "1h0m0s DOWN www/ssh")
}

// The message about an outage that is over says when it ended, and why it comes late.
func TestOneMessageForWhatIsOver(t *testing.T) {
	w := newWorld(t, 2)
	away := w.serverAway()
	w.flap(www, 1, 10*minute)
	away.end()
	w.wait(hour)
	w.want(ann, "WAS DOWN www/ssh")
	items := w.lastMail().Items
	i, end := items[0], items[len(items)-1].Outage.Time
	w.expect(end.Equal(noon.Add(10*minute)) && i.Failure == "refused" && i.Attempt > 1, "closed %v, failure %q, attempt %d", end, i.Failure, i.Attempt)
	w.expect(len(w.deliveries) == 2, "%d deliveries", len(w.deliveries))
}

// 1,010 notices that wait for a refused address delay nobody else, and are all sent soon after it works again.
func TestDeadAddress(t *testing.T) {
	testrun.Long(t, "computes for long")
	w := newWorld(t, 1, to(ann), events.Recipient{Address: bob, Hosts: []string{"www"}})
	names := w.many(1010, "h%d/ssh")
	later := w.putOff(ann)
	w.down(names...)
	w.wait(2 * minute)
	w.down(www)
	w.want(bob, "2m0s DOWN www/ssh")
	later.end()
	w.wait(minute)
	w.wantEach(ann, append(names, www), "DOWN")
	w.wantSettled()
}

// A webhook that fails delays nobody, and is tried each minute, however long that lasts.
func TestChannelIsTriedEachMinute(t *testing.T) {
	w := newWorld(t, 2, to(ann), to(hook))
	broken := w.putOff(hook)
	w.down(www)
	w.want(ann, "0s DOWN www/ssh")
	w.wait(hour)
	broken.end()
	w.wait(minute + second)
	w.want(hook, "DOWN www/ssh")
}

// A service with a hundred recipients hangs, and mails and other channels go out all the same.
func TestHangingServiceDelaysNobody(t *testing.T) {
	testrun.Long(t, "computes for long")
	all := []events.Recipient{to(ann), to(pager)}
	for i := range 100 {
		all = append(all, to("webhook/"+string(rune('a'+i/26))+string(rune('a'+i%26))))
	}
	w := newWorld(t, 1, all...)
	w.hold(before, func(a Action) bool { return every[Send](a) && !sendTo(ann)(a) && !sendTo(pager)(a) })
	w.down(www)
	w.wait(minute)
	w.down(db)
	w.want(ann, "0s DOWN www/ssh", "1m0s DOWN db/ssh")
	w.want(pager, "0s DOWN www/ssh", "1m0s DOWN db/ssh")
}

// If only one node can reach a recipient, it sends at once, and the offers of the others don't count as attempts.
func TestOnlyOneNodeCanSend(t *testing.T) {
	w := newWorld(t, 3, to(hook))
	w.a.lacks, w.b.lacks = hook, hook
	w.putOff(hook).on(w.c).once()
	w.down(www)
	w.wait(minute)
	w.up(www)
	w.wait(minute)
	w.want(hook, "6s DOWN www/ssh", "1m0s UP www/ssh")
}

// After a failure another mailer tries first: it may have a server that works.
func TestAnotherWay(t *testing.T) {
	w := newWorld(t, 2)
	w.serverAway().on(w.a)
	w.down(www)
	w.wait(minute)
	w.want(ann, "5s DOWN www/ssh")
}

// Of the mailers that claim a record at the same moment, one sends it, however long that takes.
func TestTwoMailersNeverSendOneRecord(t *testing.T) {
	w := newWorld(t, 3)
	w.putOff(ann).once()
	w.down(www)
	claims, slow := w.hold(before, every[Store]), w.hold(checked, sendTo(ann))
	w.wait(7 * second)
	w.expect(claims.hits == 3, "%d claims", claims.hits)
	claims.end()
	w.wait(2 * minute)
	slow.end()
	w.wait(hour)
	w.want(ann, "2m7s DOWN www/ssh")
	w.wantSettled()
}

// The claim of a mailer that has died ends, and another mailer sends the record.
func TestDeadClaimerIsReplaced(t *testing.T) {
	w := newWorld(t, 2)
	w.putOff(ann).once()
	w.hold(before, sendTo(ann)).once()
	w.down(www)
	w.wait(6 * second)
	w.b.kill()
	w.wait(hour)
	w.want(ann, "25s DOWN www/ssh")
	w.wantSettled()
}

// A mailer that can't renew its claim completes no message after others may have taken over.
func TestClaimEnds(t *testing.T) {
	w := newWorld(t, 2)
	w.putOff(ann).once()
	slow := w.hold(before, sendTo(ann)).once()
	w.down(www)
	w.wait(6 * second)
	w.fail(every[Store]).on(w.b)
	other := w.hold(checked, sendTo(ann)).on(w.a)
	w.wait(20 * second)
	slow.end()
	other.end()
	w.wait(hour)
	w.want(ann, "26s DOWN www/ssh")
	w.wantSettled()
}

// A claim or a renewal whose answer is lost loses nothing, and doubles nothing.
func TestClaimOfUnknownFate(t *testing.T) {
	w := newWorld(t, 2)
	w.putOff(ann).once()
	w.down(www)
	w.lose(every[Store]).once()
	slow := w.hold(before, sendTo(ann))
	w.wait(27 * second)
	w.lose(every[Store]).once()
	w.wait(minute)
	slow.end()
	w.wait(hour)
	w.want(ann, "1m27s DOWN www/ssh")
	w.wantSettled()
}

// No clock of another mailer makes a record wait for longer than the longest delay.
func TestWrongClock(t *testing.T) {
	w := newWorld(t, 1)
	w.putOff(ann).once()
	w.down(www)
	for _, f := range w.records {
		f.Record.Due, f.Record.Tried = noon.Add(20*hour), noon.Add(20*hour)
	}
	w.a.restart()
	w.wait(16 * minute)
	w.want(ann, "DOWN www/ssh")
}

// A mailer reads the records that it has missed.
func TestReadWhenStill(t *testing.T) {
	w := newWorld(t, 2)
	w.b.deaf = true
	w.putOff(ann).once()
	w.down(www)
	w.a.kill()
	w.wait(2 * minute)
	w.want(ann, "DOWN www/ssh")
}

// A notice that can't be stored waits in the queue. That is reported, until it hasn't happened for a while.
func TestStoreIsFull(t *testing.T) {
	w := newWorld(t, 1)
	w.answer(before, every[Store], Result{Error: "full", Rejected: true})
	away := w.serverAway()
	w.down(www)
	w.wait(minute)
	w.expect(w.problems[StoreProblem] && len(w.queue) == 1 && w.attempts == 4, "%v, %d queued, %d attempts", w.problems, len(w.queue), w.attempts)
	away.end()
	w.wait(20 * minute)
	w.want(ann, "DOWN www/ssh")
	w.expect(!w.problems[StoreProblem], "it is still reported")
}

// The stream has room for the records of a storm, but for no claim. They go back into the queue, and don't pause again.
func TestNoRoomForClaims(t *testing.T) {
	w := newWorld(t, 3)
	w.noRoom = func(s Store) bool { return isClaim(&s.Waiting) }
	all := w.many(100, "h%d/ssh")
	w.stream(w.down, all, 5)
	w.wait(5 * minute)
	w.wantEach(ann, all, "DOWN")
	w.expect(len(w.mails(ann)) <= 10, "the storm took %d mails", len(w.mails(ann)))
	w.expect(len(w.records)+len(w.queue) == 0, "%d records, %d queued", len(w.records), len(w.queue))
}

// A notice whose attempt has failed before the bus confirmed that it was queued still waits afterwards.
func TestAttemptOvertakesQueueing(t *testing.T) {
	w := newWorld(t, 1)
	slow := w.hold(done, every[Queue])
	w.putOff(ann).once()
	w.down(www)
	slow.end()
	w.wait(minute)
	w.want(ann, "5s DOWN www/ssh")
}

// While the logs have no leader, a notice that comes again waits for them for a while, and is then sent.
func TestLogIsSilent(t *testing.T) {
	w := newWorld(t, 2)
	w.hold(before, sendTo(ann)).once()
	w.down(www)
	w.a.kill()
	w.hold(before, every[Find])
	w.wait(minute)
	w.want(ann, "32s DOWN www/ssh")
}

// A notice that the queue hands out once more makes no second mail, whether the first is under way or accepted.
func TestDeliveredOnceMore(t *testing.T) {
	w := newWorld(t, 1)
	for name, s := range map[string]stage{www: before, db: done} {
		slow := w.hold(s, sendTo(ann)).once()
		w.down(name)
		w.a.freeze()
		w.wait(minute)
		w.a.thaw()
		slow.end()
		w.wait(minute)
	}
	w.wantEach(ann, []string{www, db}, "DOWN")
	w.wantSettled()
}

// A notice that comes back although it was sent is not sent again, also by a mailer that hasn't heard of that.
func TestAcknowledgementLost(t *testing.T) {
	w := newWorld(t, 2)
	w.b.deaf = true
	w.fail(every[ReadRest])
	w.fail(every[Ack]).once()
	w.down(www)
	w.a.kill()
	w.wait(hour)
	w.want(ann, "DOWN www/ssh")
	w.wantSettled()
}

// The notice stays in the queue until its delivery is stored.
func TestRecordThenRelease(t *testing.T) {
	w := newWorld(t, 1)
	slow := w.hold(before, every[Record])
	w.down(www)
	w.expect(len(w.inbox) == 1 && len(w.queue) == 1, "%d mails, %d queued", len(w.inbox), len(w.queue))
	slow.end()
	w.wantSettled()
}

// A mail isn't sent again because the logs couldn't take its delivery: the journal knows it, also after a restart.
func TestRecordOfSuccessFails(t *testing.T) {
	w := newWorld(t, 1)
	broken := w.fail(func(a Action) bool { return every[Record](a) || every[Ack](a) })
	w.down(www)
	w.wait(second)
	w.a.restart()
	broken.end()
	w.wait(hour)
	w.want(ann, "DOWN www/ssh")
	w.wantSettled()
	w.expect(len(w.deliveries) == 1, "%d deliveries", len(w.deliveries))
}

// The other mailers learn of a mail while its sender is still trying to record it.
func TestRecordOfSuccessIsSlow(t *testing.T) {
	w := newWorld(t, 2)
	w.hold(before, every[Record]).once()
	w.down(www)
	w.wait(3 * second)
	w.a.kill()
	w.wait(hour)
	w.want(ann, "DOWN www/ssh")
	w.wantSettled()
}

// That a notice was given up is recorded in the end.
func TestRecordOfFailureFails(t *testing.T) {
	w := newWorld(t, 1)
	w.refuse(sendTo(ann), Failure{Fault: BadAddress})
	w.fail(every[Record]).once()
	w.down(www)
	w.wait(minute)
	w.expect(len(w.deliveries) == 1 && w.attempts == 1, "%d deliveries, %d attempts", len(w.deliveries), w.attempts)
}

// A record that is left over from a notice that was sent is deleted, and not sent.
func TestRecordOfSentNotice(t *testing.T) {
	w := newWorld(t, 1)
	w.putOff(ann).once()
	w.fail(every[Delete]).once()
	w.flap(www, 1, 5*minute)
	w.want(ann, "DOWN www/ssh", "UP www/ssh")
	w.wantSettled()
}

// If it is unclear whether the server has accepted a mail, it is sent again with the same id.
func TestServerFails(t *testing.T) {
	w := newWorld(t, 2)
	w.lose(sendTo(ann)).once()
	w.down(www)
	w.wait(hour)
	w.want(ann, "DOWN www/ssh", "DOWN www/ssh")
	w.expect(w.lastMail().letter().ID == w.inbox[0].letter().ID, "the ids differ")
}

// Of 500 outages people get the first at once, and the others in few mails that name each once.
func TestStorm(t *testing.T) {
	w := newWorld(t, 2)
	names := w.many(500, "h%d/ssh")
	w.down(names...)
	w.expect(len(w.inbox) > 0, "the first mail waits")
	w.wait(minute)
	w.up(names...)
	w.wait(minute)
	n := w.wantEach(ann, names, "DOWN", "UP")
	w.expect(n <= 16 && len(w.deliveries) == 1000, "%d mails, %d deliveries", n, len(w.deliveries))
	w.wantSettled()
}

// If the server rejects the text about one check, the others of its mail are sent.
func TestTextIsRejected(t *testing.T) {
	w := newWorld(t, 1)
	names := w.many(100, "h%d/ssh")
	w.refuse(func(a Action) bool {
		s, _ := a.(Send)
		return slices.Contains(checksIn(s), "h50/ssh")
	}, Failure{Fault: BadText})
	w.down(names...)
	w.wait(minute)
	w.wantEach(ann, slices.Delete(names, 49, 50), "DOWN")
	w.expect(len(w.records) == 1, "%d notices wait", len(w.records))
}

func checksIn(s Send) (names []string) {
	for _, i := range s.Items {
		names = append(names, i.Outage.Check.String())
	}
	return names
}

// A server that rejects every text doesn't get a mail about each outage.
func TestAllTextIsRejected(t *testing.T) {
	w := newWorld(t, 1)
	w.refuse(sendTo(ann), Failure{Fault: BadText})
	w.down(w.many(200, "h%d/ssh")...)
	w.wait(4 * second)
	waiting := len(w.records) + len(w.queue)
	w.expect(w.attempts < 30 && waiting == 200, "%d attempts, %d notices wait", w.attempts, waiting)
}

// A mailer that stops waits for the reply to a mail whose text is sent, and records it.
func TestStopDuringSlowMail(t *testing.T) {
	w := newWorld(t, 1)
	slow := w.hold(done, sendTo(ann))
	w.down(www)
	w.a.give(Stop{})
	w.wait(12 * second)
	w.expect(!w.a.Idle(), "it is idle before the reply")
	slow.end()
	w.wantSettled()
	w.a.restart()
	w.wait(hour)
	w.want(ann, "DOWN www/ssh")
}

// It begins no mail and completes none late, but gives these notices back at once.
func TestStopping(t *testing.T) {
	w := newWorld(t, 2)
	slow := w.hold(before, sendTo(ann)).on(w.a)
	w.down(www, db)
	w.a.give(Stop{})
	w.wait(3 * second)
	slow.end()
	w.wait(2 * second)
	w.wantEach(ann, []string{www, db}, "DOWN")
	w.expect(!slices.ContainsFunc(w.inbox, func(m mail) bool { return m.by == "a" }), "the mailer that stops has sent a mail")
	w.wantSettled()
}

// If all nodes restart, the queue may have a notice again that was sent. Its mailer asks until the logs have a leader, and sends nothing.
func TestQueuedAgainAfterRestart(t *testing.T) {
	w := newWorld(t, 1)
	w.fail(every[Ack]).once()
	w.down(www)
	w.fail(every[ReadRest])
	w.a.restart()
	electing := w.fail(every[Find])
	w.wait(ackWait + 10*second)
	electing.end()
	w.wait(hour)
	w.want(ann, "DOWN www/ssh")
	w.wantSettled()
}

// An old notice has a long pause between its attempts. A new one for the same recipient doesn't wait for as long.
func TestNewNoticeShortensThePauseOfAnOldOne(t *testing.T) {
	w := newWorld(t, 2)
	full := w.putOff(ann)
	w.down(www)
	w.wait(2 * hour)
	w.down(db)
	w.wait(30 * second)
	full.end()
	w.wait(minute)
	w.wantEach(ann, []string{www, db}, "DOWN")
}
