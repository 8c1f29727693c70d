package outbox

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const sms = "twilio/ann"

// undeliver stores Twilio's verdict on the first SMS.
func (w *world) undeliver() {
	d := w.deliveries[slices.IndexFunc(w.deliveries, func(d events.Delivery) bool { return d.Recipient == sms })]
	d.Outcome, d.Time = events.Failed, w.now
	delivery.SetAnswer(&d, delivery.AnswerUndelivered(30034, sms))
	w.deliveries = append(w.deliveries, d)
	w.tell(Delivered{Delivery: d})
}

// The verdict starts the fallback at once, and delays still count from the SMS. The log has both deliveries for whoever reads it later.
func TestUndeliveredSMS(t *testing.T) {
	w := newWorld(t, 2, events.Recipient{Address: sms, Else: []string{bob}}, after(10*minute, boss))
	w.down(www)
	w.wait(20 * second)
	w.undeliver()
	w.wait(5 * minute)
	w.b.restart()
	w.wait(8 * minute) // The fallback hasn't begun again yet.
	w.want(bob, "20s DOWN www/ssh")
	w.want(boss, "10m0s DOWN www/ssh")
	for _, n := range w.nodes {
		w.expect(n.dead || !n.Unacknowledged(sms, noon.Add(-hour)), "%s counts the SMS as sent", n.Node)
	}
	w.up(www)
	w.wait(minute)
	w.want(sms, "DOWN www/ssh", "WAS DOWN www/ssh")
}

// The report says how long she took to acknowledge, so the call must not be dated after that.
func TestAcknowledgedCallIsDatedWhenItRang(t *testing.T) {
	w := newWorld(t, 2, to("call/ann"))
	w.taker = w.a
	call := w.hold(before, sendTo("call/ann")).once()
	w.down(www)
	w.wait(10 * second)
	for id := range w.a.sending {
		w.a.give(Rang{Send: id})
	}
	w.wait(40 * second)
	w.acknowledge(www)
	w.wait(second)
	call.end()
	w.wait(hour)
	w.want("call/ann", "DOWN www/ssh")
	w.expect(len(w.deliveries) == 1 && w.deliveries[0].Time.Equal(noon.Add(10*second)), "the deliveries are %+v", w.deliveries)
}

// A call that was answered waits for its acknowledgement. Delays count from the answer.
func TestDelaysCountFromTheRinging(t *testing.T) {
	w := newWorld(t, 1, to("call/ann"), after(30*second, boss))
	w.hold(before, sendTo("call/ann"))
	w.down(www)
	w.wait(10 * second)
	for id := range w.a.sending {
		w.a.give(Rang{Send: id})
	}
	w.wait(2 * minute)
	w.want(boss, "40s DOWN www/ssh")
}

// A node without a majority counts an answered call, which the others count as missed. The miss wins, whichever is stored first.
func TestAMissWinsOverASentCall(t *testing.T) {
	const answered = "the call at 12:06:00 UTC was answered, perhaps by a mailbox"
	const missed = answered + ", but nobody acknowledged it"
	for name, missFirst := range map[string]bool{"the miss is first": true, "it is second": false} {
		t.Run(name, func(t *testing.T) {
			w := newCrew(t, to("rota/ops"))
			if missFirst {
				w.answer(before, sendTo("call/ann"), Result{Outcome: Refused, Failure: &Failure{Fault: BadAddress, Text: missed, InVain: phone.Unacknowledged}})
			}
			w.down(www)
			w.wait(5*minute + 5*second)
			d := w.deliveries[slices.IndexFunc(w.deliveries, func(d events.Delivery) bool { return d.Recipient == "call/ann" })]
			d.Outcome, d.Answer, d.Time = events.Failed, missed, w.now
			if missFirst {
				d.Outcome, d.Answer = events.Sent, answered
			}
			w.deliveries = append(w.deliveries, d)
			w.tell(Delivered{Delivery: d})
			w.wait(minute)
			w.a.restart()
			w.b.restart()
			w.c.restart()
			w.wait(hour)
			w.want("call/bob", "DOWN www/ssh")
		})
	}
}
