package outbox

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/batch"
)

// parked is how many events of a backlog are beyond those that are taken at once.
const parked = 150

// backlog lets many checks fail, while the consumer hands out none of their events.
func (w *world) backlog() []string {
	names := w.many(DefaultLimits.Events+parked, "h%d/ssh")
	w.noConsumer = true
	w.down(names...)
	return names
}

// stayBusy lets time pass in which the mailers take no events, because they have enough to do.
func (w *world) stayBusy(seconds int) {
	for range seconds {
		w.tell(Busy{})
		w.wait(second)
	}
}

// counting counts the effects of one kind from now on.
func counting[A Action](w *world) *int {
	n := new(int)
	w.hold(before, func(a Action) bool {
		if every[A](a) {
			*n++
		}
		return false
	})
	return n
}

// timesSaid counts the messages to somebody that have a text.
func (w *world) timesSaid(to, text string) (n int) {
	for _, m := range w.mails(to) {
		n += strings.Count(m.says(), text)
	}
	return n
}

func (w *world) wantNoTurns() {
	w.t.Helper()
	w.expect(!slices.ContainsFunc(w.inbox, func(m mail) bool { return m.Turn }), "a message was sent by turn")
}

func TestBacklogCausesNoWorkWhileItWaits(t *testing.T) {
	w := newWorld(t, 3)
	names := w.backlog()
	w.stayBusy(30)
	finds, queues := counting[Find](w), counting[Queue](w)
	w.stayBusy(11 * 60)
	w.expect(*finds+*queues == 0, "%d searches, and %d notices queued", *finds, *queues)

	w.unhanded, w.noConsumer = w.unhanded[DefaultLimits.Events:], false
	w.wait(second)
	w.expect(*finds == 0 && *queues == parked, "%d searches, and %d notices queued for %d events", *finds, *queues, parked)
	w.wait(2 * minute)
	w.wantEach(ann, names, "DOWN")
	w.wantNoTurns()
	w.wantSettled()
}

func TestBacklogShowsAfterAMinute(t *testing.T) {
	w := newWorld(t, 1)
	w.backlog()
	w.stayBusy(55)
	w.expect(!w.problems[BacklogProblem], "it shows too soon")
	w.stayBusy(10)
	w.expect(w.problems[BacklogProblem], "it doesn't show")
	w.noConsumer = false
	w.wait(minute)
	w.expect(!w.problems[BacklogProblem], "it still shows")
}

func TestBacklogShowsUntilItsLastNoticeIsSent(t *testing.T) {
	w := newWorld(t, 1)
	names := w.backlog()
	w.stayBusy(65)
	slow := w.hold(before, every[Send])
	w.noConsumer = false
	w.wait(50 * second)
	w.expect(w.problems[BacklogProblem], "it has ended while its notices are in hand")
	slow.end()
	w.wait(3 * minute)
	w.wantEach(ann, names, "DOWN")
	w.expect(!w.problems[BacklogProblem], "it still shows")
}

func TestLongQueueShowsAsABacklog(t *testing.T) {
	w := newWorld(t, 1)
	slow := w.hold(before, every[Queue])
	w.down(www)
	w.wait(minute + second)
	slow.end()
	w.expect(w.problems[BacklogProblem], "it doesn't show")
}

func TestAnotherTeamWaitsForNoBacklog(t *testing.T) {
	w := newWorld(t, 3, events.Recipient{Address: ann}, events.Recipient{Address: bob, Hosts: []string{"db"}})
	w.backlog()
	w.down(db)
	w.want(bob, "DOWN db/ssh")
}

func TestBacklogIsSentIfTheConsumerStandsStill(t *testing.T) {
	w := newWorld(t, 2)
	names := w.backlog()
	w.stayBusy(60)
	w.wait(minute)
	w.wantEach(ann, names, "DOWN")
	w.wantNoTurns()
}

func TestBacklogIsSentWithoutAMajority(t *testing.T) {
	w := newWorld(t, 3)
	names := w.backlog()
	w.stayBusy(11 * 60)
	w.a.kill()
	w.b.kill()
	w.noMajority = true
	w.wait(minute)
	w.wantEach(ann, names, "DOWN")

	w.noConsumer = false
	w.majorityIsBack()
	w.wantEach(ann, names, "DOWN")
	w.wantSettled()
}

// The beginning doesn't wait as a record for an end that is far behind it in the log.
func TestOutageThatEndsInABacklogIsOneMessage(t *testing.T) {
	w := newWorld(t, 3)
	names := w.backlog()
	w.stayBusy(10)
	w.up(names...)
	ends := w.unhanded[len(names):]
	w.unhanded, w.noConsumer = w.unhanded[:len(names):len(names)], false
	w.stayBusy(90)
	last := names[len(names)-1]
	w.expect(w.timesSaid(ann, "WAS DOWN "+last) == 1, "the beginning waits for its end")

	w.unhanded = ends
	w.wait(2 * minute)
	w.expect(w.timesSaid(ann, last) == 1, "the end is sent again")
	w.expect(w.timesSaid(ann, "UP "+names[0]) == 1, "an outage that was sent before has no end")
	w.wantSettled()
}

func TestEscalationWaitsForTheFirstNotificationOfABacklog(t *testing.T) {
	w := newWorld(t, 1, to(ann), after(5*minute, boss))
	last := w.backlog()[DefaultLimits.Events+parked-1]
	w.stayBusy(10 * 60)
	w.noConsumer = false
	w.wait(4 * minute)
	w.expect(w.timesSaid(ann, last) == 1 && w.timesSaid(boss, last) == 0, "it escalates too soon")
	w.wait(3 * minute)
	w.expect(w.timesSaid(boss, last) == 1, "it doesn't escalate")
}

func TestSlowSearchesAreAwaited(t *testing.T) {
	w := newWorld(t, 1)
	names := w.many(2*DefaultLimits.Busy, "h%d/ssh")
	w.a.kill()
	w.down(names...)
	slow := w.hold(before, every[Find])
	w.start("a", nil)
	for range 3 * 15 * 60 {
		if len(slow.held) > 0 {
			w.todo, slow.held = append(w.todo, slow.held[0]), slow.held[1:]
		}
		w.wait(second / 3)
	}
	w.wantEach(ann, names, "DOWN")
	w.wantNoTurns()
	w.expect(slow.hits <= 3*len(names), "%d searches", slow.hits)
	w.expect(w.a.told.Len() == 0, "%d notifications are in the journal", w.a.told.Len())
}

// On a slow disk, the probe and some writes time out, while the queue goes on handing out notices.
func TestTimeOutsAreNoLostMajorityWhileTheQueueFlows(t *testing.T) {
	for name, rejected := range map[string]bool{"time-outs": false, "refusals": true} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 1)
			stuck, others := w.many(DefaultLimits.Events/2, "h%d/ssh"), w.many(12, "later%d/ssh")
			w.fail(every[Probe])
			w.answer(before, func(a Action) bool {
				q, ok := a.(Queue)
				return ok && strings.HasPrefix(q.Notice.Outage.Host, "h")
			}, Result{Error: "no", Rejected: rejected})
			w.down(stuck...)
			for _, name := range others {
				w.wait(8 * second)
				w.down(name)
			}
			byTurn := slices.ContainsFunc(w.inbox, func(m mail) bool { return m.Turn })
			w.expect(byTurn == rejected, "sent by turn: %t", byTurn)
			w.wait(2 * minute)
			w.expect(w.timesSaid(ann, "DOWN "+stuck[0]) == 1, "nobody is notified when nothing flows any more")
		})
	}
}

func TestShortStallOfABusyMailerIsNoGap(t *testing.T) {
	w := newWorld(t, 1)
	w.backlog()
	for stall, isGap := range map[time.Duration]bool{longPause: false, longPause + second: true} {
		now := w.a.now.Add(stall)
		w.a.Step(Busy{}, now)
		w.expect(w.a.gap.Equal(now) == isGap, "after %v, the mailer begins anew: %t", stall, !isGap)
	}
}

func TestSlowDeliveriesNeedNoJournal(t *testing.T) {
	w := newWorld(t, 2)
	names := w.many(2*DefaultLimits.Busy, "h%d/ssh")
	w.down(names[0])
	slow := w.hold(before, every[Record])
	w.down(names[1:]...)
	for range 30 {
		if len(slow.held) > 0 {
			w.todo, slow.held = append(w.todo, slow.held[:min(len(slow.held), 40)]...), slow.held[min(len(slow.held), 40):]
		}
		w.wait(5 * second)
	}
	w.wantEach(ann, names, "DOWN")
	w.expect(w.a.told.Len() <= DefaultLimits.Busy, "%d notifications are in the journal", w.a.told.Len())
}

func TestLargeStormNeedsFewRecords(t *testing.T) {
	w := newWorld(t, 3)
	names := w.many(2*batch.MostHeld, "h%d/ssh")
	stores := counting[Store](w)
	w.down(names...)
	w.wait(second)
	w.expect(len(w.inbox) == 2, "%d messages, want the first one and a full one", len(w.inbox))
	w.wait(10 * second)
	n := w.wantEach(ann, names, "DOWN")
	w.expect(n <= 3 && *stores <= 2*DefaultLimits.Records, "%d messages, and %d records written", n, *stores)
	w.wantSettled()
}

func TestSlowRecipientLeavesRoomForOthers(t *testing.T) {
	testrun.Long(t, "computes for long")
	w := newWorld(t, 1)
	names := w.many(mostInHand+2*batch.MostHeld, "h%d/ssh")
	w.hold(checked, sendTo(ann))
	w.down(names...)
	w.wait(hangsAfter / 2)
	w.expect(w.a.HasHandsFull(), "the mailer takes more events, although its messages are slow")
	w.wait(hangsAfter)
	w.expect(!w.a.HasHandsFull(), "the events of other channels wait for a server that hangs")
	w.expect(len(w.queue) <= mostInHand, "%d tasks are in hand", len(w.queue))
}

func TestStormIsFewMessagesForEachOfManyPeople(t *testing.T) {
	testrun.Long(t, "computes for long")
	var people []events.Recipient
	for i := range testkit.Volume(20, 3) { // The gate has all 20, in "make test-large".
		people = append(people, to(fmt.Sprintf("p%d@example.com", i)))
	}
	w := newWorld(t, 1, people...)
	names := w.many(batch.MostHeld, "h%d/ssh")
	for some := range slices.Chunk(names, 10) {
		w.down(some...)
		w.wait(second / 20)
	}
	w.wait(minute)
	for _, p := range people {
		n := w.wantEach(p.Address, names, "DOWN")
		w.expect(n <= 3, "%s has got %d messages", p.Address, n)
	}
}

func TestNoticesInHandSurviveTheirMailer(t *testing.T) {
	for name, end := range map[string]func(*node){"killed": (*node).kill, "stopped": func(n *node) { n.give(Stop{}) }} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 2)
			names := w.many(3*DefaultLimits.Records, "h%d/ssh")
			w.down(names...)
			w.wait(2 * second)
			w.expect(w.a.keptRows > 0, "nothing waits in hand")
			end(w.a)
			w.wait(second)
			w.expect(w.a.dead || w.a.Idle(), "the mailer can't stop")
			w.wait(2 * minute)
			w.wantEach(ann, names, "DOWN")
		})
	}
}

// A mailer gives back a task that it has lost in an election. So the queue hands the notice out again, while another mailer has it.
func TestNoticeInTwoHandsIsSentOnce(t *testing.T) {
	w := newWorld(t, 3)
	names := w.many(3*DefaultLimits.Records, "h%d/ssh")
	w.down(names...)
	w.wait(2 * second)
	w.expect(w.a.keptRows > 0, "nothing waits in hand")
	for _, id := range slices.Sorted(maps.Keys(w.queue)) {
		w.queue[id].Attempt = 2
		w.untaken = append(w.untaken, w.queue[id])
	}
	w.wait(second)
	w.expect(w.nodes[2].keptRows == 0, "the notices wait in two hands, and neither mailer knows of the other")
	w.wait(2 * minute)
	w.wantEach(ann, names, "DOWN")
}
