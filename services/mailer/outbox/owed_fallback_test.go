package outbox

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// newSleepers has the rota ops of ann, who is on call, and bob. Each has a call and a push message at once, and misses every call.
// The outage of www begins at 1m0s.
func newSleepers(t *testing.T, recipients ...events.Recipient) (w *world, missing *fault) {
	t.Helper()
	w = newWorld(t, 3, append(recipients, to("rota/ops"))...)
	w.edit(func(c *events.Contribution) {
		c.Rotas = []events.Rota{{Name: "ops", Turns: []events.Turn{{Days: 7, First: "2026-02-27", At: "09:00", People: []string{"person/ann", "person/bob"}}}}}
		for _, name := range []string{"ann", "bob"} {
			c.Logins.People = append(c.Logins.People, events.Person{Name: name, Steps: []events.PersonStep{{To: "call/" + name}, {To: "ntfy/" + name}}})
		}
	})
	missing = w.refuse(func(a Action) bool { return sendTo("call/ann")(a) || sendTo("call/bob")(a) }, Failure{Fault: BadAddress})
	w.wait(minute)
	return w, missing
}

// missedCalls returns the minutes in which calls to somebody about an open outage have failed.
func (w *world) missedCalls(to string) (minutes []int) {
	for _, d := range w.delivered {
		if d.Recipient == to && d.Outcome == events.Failed && d.Event == events.Opened {
			minutes = append(minutes, int(d.Time.Sub(noon)/time.Minute))
		}
	}
	slices.Sort(minutes)
	return minutes
}

func (w *world) wantMissedCalls(to string, minutes ...int) {
	w.t.Helper()
	w.expect(slices.Equal(w.missedCalls(to), minutes), "%s has missed calls in the minutes %v, want %v", to, w.missedCalls(to), minutes)
}

func TestARoundIsRepeatedTwice(t *testing.T) {
	w, _ := newSleepers(t, events.Recipient{Address: boss, Operator: true, Hosts: []string{"off"}})
	w.down(www)
	w.wait(20 * minute)
	last := w.lastMail().Items[0]
	w.expect(last.Again == 1 && strings.Contains(last.Because, "round 2 of 3"), "the last notice is %+v", last.Notice)
	w.a.restart()
	w.b.restart()
	w.c.restart()
	w.wait(30 * hour)
	w.a.restart()
	w.wait(2 * hour)
	for _, name := range []string{"ann", "bob"} {
		w.wantMissedCalls("call/"+name, 1, 16, 31)
		w.want("ntfy/"+name, "DOWN www/ssh", "STILL DOWN www/ssh", "STILL DOWN www/ssh")
	}
	w.want(boss, "DOWN www/ssh")
	w.expect(len(w.remarks) == 0, "the log has the remarks %v", w.remarks)
	w.wantSettled()
}

func TestARefusedStepIsNotRepeated(t *testing.T) {
	w, _ := newSleepers(t)
	refused := w.refuse(sendTo("ntfy/ann"), Failure{Fault: BadAddress})
	w.down(www)
	w.wait(hour)
	w.wantMissedCalls("call/ann", 1, 16, 31)
	w.expect(refused.hits == 1, "%d attempts to send the push message", refused.hits)
}

func TestRemindersGoOnBesideRepeatedRounds(t *testing.T) {
	w, _ := newSleepers(t)
	w.remind(20 * minute)
	w.down(www)
	w.wait(70 * minute)
	w.wantMissedCalls("call/ann", 1, 16, 21, 31, 41, 61)
	w.wantMissedCalls("call/bob", 1, 16, 31)
}

func TestWhatEndsRepeatedRounds(t *testing.T) {
	for name, end := range map[string]func(*world){
		"an acknowledgement": func(w *world) { w.acknowledge(www) },
		"the end":            func(w *world) { w.up(www) },
		"a silence":          func(w *world) { w.silence(www, 0, 24*hour) },
	} {
		t.Run(name, func(t *testing.T) {
			w, _ := newSleepers(t)
			w.down(www)
			w.wait(20 * minute)
			end(w)
			w.wait(2 * hour)
			w.wantMissedCalls("call/ann", 1, 16)
		})
	}
}

func TestAnAnsweredCallEndsRepeatedRounds(t *testing.T) {
	w, missing := newSleepers(t)
	w.down(www)
	w.wait(10 * minute)
	missing.end()
	w.wait(2 * hour)
	w.want("call/ann", "STILL DOWN www/ssh")
	w.wantMissedCalls("call/bob", 1)
	w.want("call/bob")
}

// Bob stands in for Ann, and answers. When she misses the call of a reminder, he has had all his steps, but is still her stand-in.
func TestAMissedReminderWakesNobodyNew(t *testing.T) {
	w := newCrew(t, to("rota/ops"))
	w.remind(hour)
	w.refuse(sendTo("call/ann"), Failure{Fault: BadAddress})
	w.down(www)
	w.wait(3*hour + 10*minute)
	w.want("call/bob", "DOWN www/ssh", "STILL DOWN www/ssh", "STILL DOWN www/ssh", "STILL DOWN www/ssh")
	w.want("ntfy/cy")
}

// Without a majority all her steps go at once. So the mail that she got then is no fallback for the call that she misses later.
func TestAStepSentByTurnIsNoFallback(t *testing.T) {
	w, _ := newSleepers(t)
	w.edit(func(c *events.Contribution) { c.Logins.People[0].Steps[1].After = events.Millis(hour) })
	e := w.uncommitted(www, events.Opened)
	w.wait(2 * minute)
	w.want("ntfy/ann", "DOWN www/ssh")
	w.majorityIsBack(e)
	w.wait(5 * minute)
	w.want("ntfy/bob", "DOWN www/ssh")
}

// Bob stands in, and asks to be reminded. His own call comes again then, and nobody behind him is woken while he may answer it.
func TestRemindMeAfterAMissedCall(t *testing.T) {
	w := newCrew(t, to("rota/ops"))
	w.refuse(sendTo("call/ann"), Failure{Fault: BadAddress})
	w.down(www)
	w.wait(12 * minute)
	w.acknowledgeFor(1, hour)
	w.wait(hour + 4*minute)
	w.want("call/bob", "DOWN www/ssh", "STILL DOWN www/ssh")
	w.want("ntfy/cy")
}

// Nobody can acknowledge a problem of dmonitor itself, and it has no reminders.
func TestATroubleHasNoRepeatedRounds(t *testing.T) {
	w, _ := newSleepers(t)
	w.commit(w.trouble(events.Began, 1))
	w.wait(2 * hour)
	w.want("ntfy/bob", "BEGAN x")
	for _, r := range w.a.rows {
		w.expect(r.again() == 0, "%s is notified again", r.to)
	}
}

// Her first miss only starts her push message. At the next one she has no step left.
func TestASecondMissGoesOnToAnotherPerson(t *testing.T) {
	w, _ := newSleepers(t)
	w.edit(func(c *events.Contribution) { c.Logins.People[0].Steps[1].After = events.Millis(5 * minute) })
	w.remind(20 * minute)
	w.down(www)
	w.wait(19 * minute)
	w.want("ntfy/ann", "DOWN www/ssh")
	w.wantMissedCalls("call/bob")
	w.wait(6 * minute)
	w.a.restart()
	w.wait(45 * minute)
	w.wantMissedCalls("call/ann", 1, 21, 36, 41, 51, 61)
	w.wantMissedCalls("call/bob", 21, 36, 51)
}

// If she is alone, the pause before the next round counts from the miss that has left her without a step.
func TestARoundWaitsAfterASecondMiss(t *testing.T) {
	w, _ := newSleepers(t)
	w.edit(func(c *events.Contribution) {
		c.Logins.People[0].Steps[1].After = events.Millis(5 * minute)
		c.Rotas[0].Turns[0].People = []string{"person/ann"}
	})
	w.remind(20 * minute)
	w.down(www)
	w.wait(55 * minute)
	w.wantMissedCalls("call/ann", 1, 21, 36, 41, 51)
}

// Ann answers in the first repeated round, and asks to be reminded. When everybody misses that, the other round is still left.
func TestRemindMeInARepeatedRound(t *testing.T) {
	w, missing := newSleepers(t)
	w.down(www)
	w.wait(10 * minute)
	missing.end()
	w.wait(6 * minute)
	w.acknowledgeFor(1, hour)
	w.refuse(func(a Action) bool { return sendTo("call/ann")(a) || sendTo("call/bob")(a) }, Failure{Fault: BadAddress})
	w.wait(4 * hour)
	w.wantMissedCalls("call/ann", 1, 77, 92)
	w.wantMissedCalls("call/bob", 1, 77, 92)
}

// Her SMS fails while her phone rings. Bob is called only if she misses that call, too.
func TestAnUndeliveredSMSWaitsForHerCall(t *testing.T) {
	for name, misses := range map[string]bool{"she misses it": true, "it counts": false} {
		t.Run(name, func(t *testing.T) {
			w := newCrew(t, to("rota/ops"))
			w.edit(func(c *events.Contribution) {
				c.Logins.People[0].Steps = []events.PersonStep{{To: sms}, {To: "call/ann"}}
			})
			call := w.hold(before, sendTo("call/ann"))
			w.down(www)
			w.wait(2 * second)
			w.undeliver()
			w.wait(40 * second)
			w.want("ntfy/bob")
			var want []string
			if misses {
				d := w.deliveries[0]
				d.Notice, d.Recipient = events.NoticeID(d.Outage, events.Opened, "call/ann"), "call/ann"
				d.Outcome, d.Answer, d.Time = events.Failed, "nobody answered the call at 12:01:00 UTC", w.now
				w.deliveries = append(w.deliveries, d)
				w.tell(Delivered{Delivery: d})
				want = []string{"1m43s DOWN www/ssh"}
			}
			call.end()
			w.wait(10 * minute)
			w.want("ntfy/bob", want...)
		})
	}
}

// The fourth outage is over before Ann has missed the call that says that the check is flapping. The next one lasts, and is suppressed.
func TestMissedFlappingGoesOn(t *testing.T) {
	w, missing := newSleepers(t)
	w.format = events.Format
	missing.left = 0 // Ann answers the first calls.
	w.flap(www, 3, 10*second)
	ringing := w.hold(before, sendTo("call/ann"))
	w.flap(www, 1, 10*second)
	w.answer(checked, sendTo("call/ann"), Result{Outcome: Refused, Failure: &Failure{Fault: BadAddress, Text: "missed"}})
	ringing.end()
	w.wait(10 * second)
	w.want("call/bob")
	w.down(www)
	w.wait(4 * minute)
	w.want("call/bob", "FLAPPING www/ssh")
}
