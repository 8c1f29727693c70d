package outbox

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// newCrew has the rota ops of ann, bob, cy and dan, in which ann is on call, and eve outside it. Each has a push message, and a call after
// 5 minutes.
func newCrew(t *testing.T, recipients ...events.Recipient) *world {
	t.Helper()
	w := newWorld(t, 3, recipients...)
	w.edit(func(c *events.Contribution) {
		people := []string{"person/ann", "person/bob", "person/cy", "person/dan"}
		c.Rotas = []events.Rota{{Name: "ops", Turns: []events.Turn{{Days: 7, First: "2026-02-27", At: "09:00", People: people}}}}
		for _, name := range []string{"ann", "bob", "cy", "dan", "eve"} {
			steps := []events.PersonStep{{To: "ntfy/" + name}, {To: "call/" + name, After: events.Millis(5 * minute)}}
			c.Logins.People = append(c.Logins.People, events.Person{Name: name, Steps: steps})
		}
	})
	w.wait(minute)
	return w
}

// The outage begins at 1m0s. Everybody sleeps through push and call, and has five minutes for that.
func TestMissedCallsReachTheWholeRota(t *testing.T) {
	rota := events.Recipient{Address: "rota/ops"}
	eve := events.Recipient{Address: "person/eve", Operator: true, Hosts: []string{"off"}}
	for _, c := range []struct {
		name       string
		recipients []events.Recipient
		bob, cy    string
	}{
		{"the rota is the operator", []events.Recipient{to("rota/ops")}, "6m1s", "11m1s"},
		{"the operator has it already", []events.Recipient{rota, to(boss)}, "6m1s", "11m1s"},
		{"the operator misses her call, too", []events.Recipient{rota, eve}, "11m1s", "16m2s"},
		{"and another one only gets mails", []events.Recipient{rota, eve, {Address: boss, Operator: true, Hosts: []string{"off"}}}, "11m1s", "16m2s"},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := newCrew(t, slices.Clone(c.recipients)...)
			for _, name := range []string{"ann", "bob", "eve"} {
				w.refuse(sendTo("call/"+name), Failure{Fault: BadAddress})
			}
			w.down(www)
			w.wait(3 * hour)
			w.want("ntfy/bob", c.bob+" DOWN www/ssh")
			w.want("ntfy/cy", c.cy+" DOWN www/ssh")
			w.want("call/cy", "DOWN www/ssh")
			w.want("ntfy/dan") // cy has answered.
		})
	}
}

// The outage begins at 1m0s, and bob is next at 11m0s. He asks to be reminded at 13m0s, before his call.
func TestRemindMeDoesNotRingTheWholeRota(t *testing.T) {
	rota := to("rota/ops")
	rota.Next = events.Millis(10 * minute)
	w := newCrew(t, rota)
	w.down(www)
	w.wait(12 * minute)
	w.acknowledgeFor(1, hour)
	w.wait(hour + 2*minute)
	w.a.restart()
	w.b.restart()
	w.c.restart()
	w.wait(hour)
	for _, reached := range []string{"ntfy/ann", "call/ann", "ntfy/bob"} {
		w.want(reached, "DOWN www/ssh", "1h13m0s STILL DOWN www/ssh")
	}
	w.want("call/bob", "1h28m0s DOWN www/ssh")
	w.want("ntfy/cy", "1h33m0s DOWN www/ssh")
	w.want("call/cy", "1h38m0s DOWN www/ssh")
}

// Her call about the outage waits for a majority. As an operator she is called about the problem of dmonitor itself.
func TestALostMajorityRingsWhoeverIsOnCall(t *testing.T) {
	w := newCrew(t, to("rota/ops"))
	w.down(www)
	w.wait(minute)
	w.noMajority = true
	w.announce(w.trouble(events.Began, 1))
	w.wait(hour)
	w.want("call/ann", "2m31s BEGAN x")
}
