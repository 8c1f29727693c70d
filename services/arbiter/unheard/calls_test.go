package unheard

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const callAnn, callBob, chat = "call/ann", "call/bob", "slack/log"

// newNight has an outage of which a chat has a copy, a minute after its beginning.
func newNight(t *testing.T, recipients ...events.Recipient) *world {
	w := newWorld(t, append(recipients, to(chat))...)
	w.Acknowledgeable([]string{callAnn, callBob})
	w.down(www)
	w.deliver(www, chat, events.Sent, "")
	w.until(minute)
	return w
}

func (w *world) misses(call string) { w.deliver(www, call, events.Failed, "nobody answered the call") }

func TestCopiesDoNotMakeUpForAMissedCall(t *testing.T) {
	gets := func(at time.Duration, address string) func(*world) {
		return func(w *world) { w.until(at); w.deliver(www, address, events.Sent, "") }
	}
	bobMisses := func(w *world) { w.until(3 * minute); w.misses(callBob) }
	for name, c := range map[string]struct {
		other   events.Recipient
		happens func(*world)
		want    []string
	}{
		"a mail":                         {to(bob), gets(minute, bob), []string{"6m0s www"}},
		"another call is under way":      {to(callBob), bobMisses, []string{"8m0s www"}},
		"a stand-in is called":           {events.Recipient{Address: callBob, Hosts: []string{"off"}, Operator: true}, bobMisses, []string{"8m0s www"}},
		"somebody is due soon":           {after(16*minute, bob), gets(16*minute, bob), []string{"21m0s www"}},
		"somebody is due too late":       {after(17*minute, bob), gets(17*minute, bob), []string{"6m0s www"}},
		"a webhook is due soon":          {after(10*minute, hook), gets(10*minute, hook), []string{"6m0s www"}},
		"an incident manager":            {to("pagerduty/ops"), gets(minute, "pagerduty/ops"), nil},
		"a late incident manager":        {after(hour, "goalert/ops"), gets(hour, "goalert/ops"), []string{"6m0s www", "1h0m0s"}},
		"a call that needs no answer":    {to("call/eve"), gets(minute, "call/eve"), nil},
		"she couldn't have acknowledged": {to(bob), func(w *world) { w.Acknowledgeable([]string{callBob}) }, nil},
		"a silence":                      {to(bob), func(w *world) { w.silence(2*minute, hour) }, []string{"1h4m5s www"}},
		"an acknowledgement": {to(bob), func(w *world) {
			w.until(10 * minute)
			w.says("every call was missed or has failed (call/ann), and nobody has acknowledged")
			w.remark(events.Remark{Kind: events.Acknowledged})
		}, []string{"6m0s www", "10m0s"}},
		"remind me begins a new round": {to(bob), func(w *world) {
			w.until(5 * minute)
			w.remark(events.Remark{Kind: events.Acknowledged, Ends: noon.Add(hour)})
			w.until(hour + 2*minute)
			w.misses(callBob)
		}, []string{"1h7m0s www"}},
		"a crash loop that flaps": {to(bob), func(w *world) {
			w.up(www)
			w.flapped(events.Sent, "", w.now)
			w.crashes(2*hour, func() { w.suppressFor(events.ByFlapping, 5*minute) })
		}, []string{"8m20s www"}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newNight(t, to(callAnn), c.other)
			w.misses(callAnn)
			c.happens(w)
			w.want(2*hour, c.want...)
		})
	}
}

// While Twilio is down, the mailers keep trying, and store no delivery.
func TestACallWithoutAResultHasFailed(t *testing.T) {
	newNight(t, to(callAnn)).want(hour, "10m0s www")
	newNight(t, events.Recipient{Address: callAnn, RingsAgain: true}).want(hour, "20m0s www")
	newNight(t, events.Recipient{Address: callAnn, Edited: noon.Add(minute)}).want(hour)
}

func TestACopyIsNotFinalWhileACallIsToCome(t *testing.T) {
	w := newNight(t, after(3*hour, callAnn))
	w.until(2 * hour)
	if len(w.last.Record) > 0 {
		t.Error("it is stored as heard")
	}
	w.remark(events.Remark{Kind: events.Acknowledged})
	w.until(2*hour + minute)
	if len(w.last.Record) == 0 {
		t.Error("it is watched although it is acknowledged")
	}
}
