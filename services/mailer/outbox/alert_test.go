package outbox

import (
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const disk = "www/disk-1a2b"

// alert makes a name that of an alert from prometheus, or from a person who names recipients.
func (w *world) alert(name string, to ...string) string {
	if w.alerts == nil {
		w.alerts = map[events.Check]*events.Alert{}
	}
	w.alerts[check(name)] = &events.Alert{Title: "Disk is full", Manual: len(to) > 0, Recipients: to}
	if len(w.conf.Inbound) == 0 {
		w.inbound()
	}
	return name
}

func (w *world) inbound(to ...string) {
	w.edit(func(c *events.Contribution) {
		c.Inbound = []events.Inbound{{Name: "prometheus", Recipients: to, Edited: w.now}}
	})
}

func TestRecipientsOfAlerts(t *testing.T) {
	w := newWorld(t, 2, events.Recipient{Address: ann, Hosts: []string{"www"}}, events.Recipient{Address: boss, Hosts: []string{"gw"}, Operator: true})
	w.flap(w.alert("www/by-host"), 1, minute)
	w.flap(w.alert("other/nobody"), 1, minute)
	w.inbound(bob)
	w.flap(w.alert("www/by-file"), 1, minute)
	w.flap(w.alert("www/by-person", cat), 1, minute)
	for to, name := range map[string]string{ann: "www/by-host", boss: "other/nobody", bob: "www/by-file", cat: "www/by-person"} {
		w.want(to, "DOWN "+name, "UP "+name)
	}
}

// Nothing waits for a run of its check, and the mailers that start later know it from the log.
func TestAlertEscalatesAndReminds(t *testing.T) {
	w := newWorld(t, 1, to(cat), after(15*minute, boss))
	w.inbound("rota/ops", boss)
	w.hold(before, every[RunCheck])
	w.down(w.alert(disk))
	w.wait(minute)
	w.a.kill()
	w.start("a", nil)
	w.wait(4*hour + 30*minute)
	w.acknowledge(disk)
	w.wait(10 * hour)
	w.up(disk)
	w.wait(minute)
	w.want(ann, "0s DOWN "+disk, "4h0m0s STILL DOWN "+disk, "UP "+disk)
	w.want(boss, "15m0s DOWN "+disk, "4h0m0s STILL DOWN "+disk, "UP "+disk)
	w.want(cat)
}

func TestAlertAfterSilence(t *testing.T) {
	w := newWorld(t, 2)
	w.silence("www/disk*", 0, hour)
	w.flap(w.alert(disk), 1, 2*hour)
	w.want(ann, "1h0m0s STILL DOWN "+disk, "UP "+disk)
}

// Other tools report minutes after the parent has failed. An alert on the parent's host suppresses nothing.
func TestAlertsAndParents(t *testing.T) {
	w := newWorld(t, 2)
	w.behindGateway()
	w.down(w.alert("gw/load-1"))
	w.flap(www, 1, minute)
	w.down("gw/ping")
	w.wait(5 * minute)
	w.down(w.alert(disk))
	w.wait(4 * minute)
	w.up("gw/ping")
	w.wait(10 * minute)
	w.want(ann, "DOWN gw/load-1", "DOWN www/ssh", "UP www/ssh", "DOWN gw/ping", "UP gw/ping", "17m0s STILL DOWN "+disk)
}

func TestAlertFlaps(t *testing.T) {
	w := newWorld(t, 2)
	w.flap(w.alert(disk), 6, minute)
	w.wait(hour)
	down, up := "DOWN "+disk, "UP "+disk
	w.want(ann, down, up, down, up, down, up, "FLAPPING "+disk, "STEADY "+disk)
	w.expect(!strings.Contains(w.lastMail().letter().Text, "configuration"), "%s", w.lastMail().letter().Text)
}

func TestAlertWithoutMajority(t *testing.T) {
	w := newWorld(t, 3)
	w.inbound(bob)
	e := w.uncommitted(w.alert(disk), events.Opened)
	w.wait(2 * minute)
	w.want(bob, "DOWN "+disk)
	w.majorityIsBack(e)
	w.want(bob, "DOWN "+disk)
	w.want(ann)
}

func TestExpiredAlertClosesItsIncident(t *testing.T) {
	w := newWorld(t, 2)
	w.inbound(pager, bob)
	w.down(w.alert(disk))
	w.wait(hour)
	w.expect(len(w.incidents()) == 1, "incidents: %v", w.incidents())
	w.inbound(cat)
	w.happens(events.Removed, []string{disk})
	w.wait(minute)
	w.expect(len(w.incidents()) == 0, "incidents: %v", w.incidents())
	w.want(bob, "DOWN "+disk, "REMOVED "+disk)
	w.want(cat)
}

func TestAlertsShareTheMessageOfTheirHost(t *testing.T) {
	w := newWorld(t, 2)
	w.checks("www/http", "www/ping")
	w.down(www)
	w.wait(2 * second)
	w.down("www/http", w.alert(disk))
	w.wait(minute)
	mails := w.mails(ann)
	w.expect(len(mails) == 2, "%d messages", len(mails))
	m := w.lastMail()
	n := letter.Notify(m.Items, letter.Options{Now: m.at, Host: m.Host}, nil)
	w.expect(n.Title == "DOWN 2 of 3 checks and 1 alert on www" && len(n.Subjects) == 2, "%s\n%s", n.Title, n.Text)
}

// Alerts about the same host have filled the recipient's minute.
func TestAlertsDelayNoCheck(t *testing.T) {
	w := newWorld(t, 1)
	for i := range 30 {
		w.down(w.alert(string(rune('a'+i%26)) + strings.Repeat("x", i/26) + "/load"))
		w.wait(second)
	}
	w.down(w.alert(disk))
	w.wait(second)
	w.down(www)
	w.expect(w.lastMail().says() == "DOWN www/ssh", "the last message says %s", w.lastMail().says())
}

// A minute passes before the alerts of a removed sender end. Meanwhile their recipients seem to be the operators, or those of their hosts.
func TestRemovingASenderWakesNobody(t *testing.T) {
	for name, file := range map[string]events.Inbound{
		"with recipients": {Name: "prometheus", Recipients: []string{boss}},
		"with none":       {Name: "prometheus", NoRecipients: true},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 2, to("rota/ops"), to(cat))
			w.format = events.Format
			w.edit(func(c *events.Contribution) { c.Inbound = []events.Inbound{file} })
			w.down(w.alert(disk))
			w.wait(10 * minute)
			w.edit(func(c *events.Contribution) { c.Inbound = nil })
			w.wait(minute)
			w.happens(events.Removed, []string{disk})
			w.wait(minute)
			w.want(ann)
			w.want(cat)
			if !file.NoRecipients {
				w.want(boss, "DOWN "+disk, "REMOVED "+disk)
			}
		})
	}
}

func TestAnAlertEscalatesWhenItsSenderIsBack(t *testing.T) {
	w := newWorld(t, 2, to(cat), after(15*minute, boss))
	w.inbound(bob, boss)
	w.down(w.alert(disk))
	w.wait(14*minute + 30*second)
	w.edit(func(c *events.Contribution) { c.Inbound = nil })
	w.wait(50 * second)
	w.inbound(bob, boss)
	w.wait(minute)
	w.want(boss, "15m20s DOWN "+disk)
}
