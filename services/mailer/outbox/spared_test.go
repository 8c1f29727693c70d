package outbox

import (
	"fmt"
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const customer = "owner@acme.example"

func customerOf(hosts string) events.Recipient {
	return events.Recipient{Address: customer, Hosts: []string{hosts}}
}

// withCustomer returns a world in which www is behind the gateway, and a customer gets only the outages of www.
func withCustomer(t *testing.T) *world {
	w := newWorld(t, 3, to(ann), after(5*minute, boss), customerOf("www"))
	w.behindGateway()
	return w
}

func TestParentSuppressesForThoseWhoHearOfIt(t *testing.T) {
	for name, first := range map[string][]string{"the parent is first": {gateway, www}, "the site is first": {www, gateway}} {
		t.Run(name, func(t *testing.T) {
			w := withCustomer(t)
			w.remind(20 * minute)
			w.broken[check(gateway)] = true
			w.fails(nil, second, first...)
			w.acknowledge(gateway)
			w.wait(30 * minute)
			w.up(gateway)
			w.wait(30 * second)
			w.up(www)
			w.wait(hour)
			w.want(ann, "DOWN gw/ping", "UP gw/ping")
			w.want(boss)
			w.want(customer, fmt.Sprint(slices.Index(first, www), "s DOWN ", www), "STILL DOWN "+www, "UP "+www)
			w.wantSettled()
		})
	}
}

// The delays of the team count from its own first notification.
func TestSparedRecipientsHearOfWhatOutlastsTheParent(t *testing.T) {
	for name, meanwhile := range map[string]func(*world){
		"nothing else happens": func(*world) {},
		"the mailers restart":  (*world).restartAll,
	} {
		t.Run(name, func(t *testing.T) {
			w := withCustomer(t)
			w.down(gateway, www)
			w.acknowledge(gateway)
			w.wait(30 * minute)
			meanwhile(w)
			w.wait(noon.Add(hour).Sub(w.now))
			w.up(gateway)
			w.wait(hour)
			w.up(www)
			w.wait(minute)
			w.want(ann, "DOWN gw/ping", "UP gw/ping", "1h1m10s DOWN "+www, "UP "+www)
			w.want(boss, "1h6m10s DOWN "+www, "UP "+www)
			w.want(customer, "0s DOWN "+www, "UP "+www)
		})
	}
}

func TestHealthyParentSparesNobody(t *testing.T) {
	w := withCustomer(t)
	w.down(www)
	w.wait(2 * minute)
	w.down(gateway) // The escalation has begun, and this doesn't begin it anew.
	w.wait(10 * second)
	w.up(gateway)
	w.wait(hour)
	w.want(ann, "0s DOWN "+www, "DOWN gw/ping", "UP gw/ping")
	w.want(boss, "5m0s DOWN "+www)
	w.want(customer, "0s DOWN "+www)
}

func TestSparingWakesNobodyWhoseHoursAreOver(t *testing.T) {
	for name, down := range map[string][]string{"the parent is up": {www}, "the parent is down": {gateway, www}} {
		t.Run(name, func(t *testing.T) {
			former := customerOf("www")
			former.When = []events.Window{between(-2*hour, -hour)}
			w := newWorld(t, 3, to(ann), former)
			w.behindGateway()
			w.down(down...)
			w.wait(hour)
			w.want(ann, "DOWN "+check(down[0]).String())
			w.want(customer)
		})
	}
}

func TestEditLosesNoNotificationOfASparedRecipient(t *testing.T) {
	for name, edit := range map[string]func(*events.Contribution){
		"the parent is dropped": func(c *events.Contribution) { c.Hosts = nil },
		"the customer leaves":   func(c *events.Contribution) { c.Recipients = c.Recipients[:1] },
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 3, to(ann), customerOf("www"))
			w.behindGateway()
			w.down(gateway, www)
			w.wait(10 * minute)
			w.edit(edit)
			w.wait(10 * minute)
			w.up(gateway)
			w.wait(10 * minute)
			isAboutSite := func(m mail) bool { return m.says() == "DOWN "+www }
			w.expect(len(w.mails(ann)) == 3 && slices.ContainsFunc(w.mails(ann), isAboutSite), "ann has %d mails", len(w.mails(ann)))
		})
	}
}

// Nobody of the team has heard of the site, so its last message would say UP. The acknowledgement still ends reminders and escalation.
func TestAcknowledgementLosesNoNotificationOfASparedRecipient(t *testing.T) {
	for name, c := range map[string]struct {
		meanwhile func(*world)
		want      []string
	}{
		"nothing else happens": {func(*world) {}, []string{"1h1m10s DOWN " + www + " (acknowledged)", "UP " + www}},
		"the mailers restart":  {(*world).restartAll, []string{"1h1m10s DOWN " + www + " (acknowledged)", "UP " + www}},
		"the site recovers":    {func(w *world) { w.up(www) }, nil},
	} {
		t.Run(name, func(t *testing.T) {
			w := withCustomer(t)
			w.remind(20 * minute)
			w.down(gateway, www)
			w.acknowledge(gateway)
			w.wait(minute)
			w.acknowledge(www)
			w.wait(30 * minute)
			c.meanwhile(w)
			w.wait(noon.Add(hour).Sub(w.now))
			w.up(gateway)
			w.wait(hour)
			w.restartAll()
			w.wait(hour)
			if c.want != nil {
				w.up(www)
			}
			w.wait(minute)
			w.want(ann, append([]string{"DOWN gw/ping", "UP gw/ping"}, c.want...)...)
			w.want(boss)
			w.want(customer, "0s DOWN "+www, "UP "+www)
		})
	}
}

func TestAcknowledgementCountsForAllIfNobodyWasSpared(t *testing.T) {
	w := newWorld(t, 3, after(5*minute, boss), customerOf("www"))
	w.behindGateway()
	w.down(www)
	w.wait(minute)
	w.acknowledge(www)
	w.wait(hour)
	w.want(boss)
}

func TestAnEditChangesWhoIsSpared(t *testing.T) {
	w := newWorld(t, 3, to(ann), customerOf("www"))
	w.behindGateway()
	w.down(www)
	w.wait(minute)
	w.up(www)
	w.wait(hour)
	w.inbox = nil
	w.edit(func(c *events.Contribution) {
		c.Recipients = []events.Recipient{to(bob), {Address: ann, Hosts: []string{"www"}}}
	})
	w.down(gateway, www)
	w.wait(10 * minute)
	w.want(ann, "DOWN "+www)
	w.want(bob, "DOWN gw/ping")
}

// The deliveries no longer say that the team has heard of the site.
func TestRestartRepeatsNoOldNotificationOfASparedRecipient(t *testing.T) {
	w := newWorld(t, 1, to(ann), customerOf("www"))
	w.behindGateway()
	w.down(gateway, www)
	w.wait(10 * minute)
	w.up(gateway)
	w.wait(10 * minute)
	w.acknowledge(www)
	w.sleep(100 * day)
	w.deliveries = nil
	clear(w.delivered)
	clear(w.ids) // Nor does the queue remember the notice.
	clear(w.records)
	w.a.restart()
	w.wait(minute)
	w.down(gateway)
	w.wait(10 * minute)
	w.up(gateway)
	w.wait(hour)
	w.want(ann, "DOWN gw/ping", "UP gw/ping", "DOWN "+www, "DOWN gw/ping", "UP gw/ping")
}

func TestSilencedOutageRunsNoParent(t *testing.T) {
	w := withCustomer(t)
	w.silence("www", 0, hour)
	runs := w.hold(before, every[RunCheck])
	w.down(www)
	w.wait(minute)
	w.expect(runs.hits == 0, "the parent has run %d times", runs.hits)
}
