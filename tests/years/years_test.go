//go:build years

package years

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

const (
	spare    = "db1.example.com" // is down for three years
	www      = "www.example.com" // is down now and then
	silenced = "api.example.com"
	attic    = "attic.example.com" // has an alert for three years
	nas      = "nas.example.com"   // has one now and then
)

// TestThreeYears: what is open lasts, what is over goes, and nobody hears anything twice.
func TestThreeYears(t *testing.T) {
	m := newTeam(t)
	m.firstDay()
	m.tokenRunsOut()
	m.ordinaryDay(1)

	m.runUntil(year + 80*day)
	m.awaitOldOutagesGone()
	m.ordinaryDay(2)
	m.wrongBoot()

	m.offUntil(2*year + 80*day)
	m.ordinaryDay(4)

	m.runUntil(3*year + 90*day)
	m.awaitOldOutagesGone()
	m.lastDay()
}

// firstDay opens what stays open. Bob has taken Ann's turn, and is never on call again.
func (m *team) firstDay() {
	m.do("oncall", "take", "ops", "--person", "bob", "--for", "2d")
	m.awaitMails(1, "", "ops", "bob")
	m.Down(spare)
	m.awaitMails(1, "DOWN", spare, "ops", "bob", "boss")
	m.do("ack", spare, "--because", "it is only a spare")
	m.alert(attic, "firing")
	m.awaitMails(1, "DOWN", attic, "ops", "bob")
	m.do("ack", attic, "--because", "the attic can wait")
	m.awaitMails(1, "", "", "announce")
}

// tokenRunsOut moves the clocks of running nodes into the last month of a script's token.
func (m *team) tokenRunsOut() {
	warning := func(token string) string {
		reply := m.request(http.MethodGet, ":8080/api/v1/checks", strings.TrimSpace(token), "")
		if reply.StatusCode != http.StatusOK {
			m.t.Fatalf("the API answers %s", reply.Status)
		}
		return reply.Header.Get("Dmonitor-Warning")
	}
	const expires = "the token of deploy expires in 19 days"
	old := m.do("creds", "token", "deploy")
	if got := warning(old); got != "" {
		m.t.Errorf("a new token gets the warning %q", got)
	}
	m.jumpTo(70 * day)
	if got := warning(old); !strings.Contains(got, expires) {
		m.t.Errorf("an old token gets the warning %q", got)
	}
	m.awaitStatus(expires, true)
	warning(m.do("creds", "token", "deploy"))
	m.awaitStatus(expires, false)
}

// ordinaryDay has a silence, an alert and the nth outage of www, which reach Ann.
func (m *team) ordinaryDay(nth int) {
	alerts := len(m.subjects("ann", "DOWN", nas)) + 1
	m.do("silence", silenced, "--for", "90d", "--because", "rebuild")
	m.alert(nas, "firing")
	m.awaitMails(alerts, "DOWN", nas, "ann")
	m.alert(nas, "resolved")
	m.awaitMails(alerts, "UP", nas, "ann")
	m.shortOutage(nth)
	m.wantWhatLasts()
}

// shortOutage is the nth outage of www. It must have the right date, and be one incident.
func (m *team) shortOutage(nth int) {
	began, letters := m.now(), len(m.Mails("announce@example.com"))
	m.Down(www)
	m.awaitMails(nth, "DOWN", www, "ops", "ann")
	m.awaitMails(letters+1, "", "", "announce")
	m.Up(www)
	m.awaitMails(nth, "UP", www, "ops", "ann")
	m.awaitMails(letters+2, "", "", "announce")
	all := slices.DeleteFunc(m.outages(m.Nodes[0]), func(o events.Outage) bool { return o.Host != www })
	const slack = time.Hour
	last := all[len(all)-1]
	if last.Opened.Before(began.Add(-slack)) || last.Time.After(m.now().Add(slack)) {
		m.t.Errorf("at %v the outage is dated %v to %v", began, last.Opened, last.Time)
	}
}

// wrongBoot starts one node in the future, and then in 1970. It runs like that during an outage.
func (m *team) wrongBoot() {
	wrong, incidents, history := m.Nodes[1], m.incidents(m.Nodes[0]), len(m.outages(m.Nodes[0]))
	for _, ahead := range []time.Duration{m.ahead + 400*day, time.Until(time.Unix(30, 0))} {
		wrong.Stop()
		m.clocks[1].set(ahead)
		wrong.Start()
		m.awaitStatus("node-2  node node-2's clock", true)
		m.wantWhatLasts()
	}
	if got := m.incidents(wrong); !slices.Equal(got, incidents) {
		m.t.Errorf("in 1970 the page has the incidents %q instead of %q", got, incidents)
	}
	m.shortOutage(3)
	m.clocks[1].set(m.ahead)
	m.awaitStatus("node-2's clock", false)
	for _, n := range m.Nodes {
		if got := len(m.outages(n)); got != history+2 {
			m.t.Errorf("%s has %d events, want %d", n.Addr, got, history+2)
		}
		if got := m.incidents(n); len(got) != len(incidents)+1 {
			m.t.Errorf("%s has the incidents %q; it had %q before the last outage", n.Addr, got, incidents)
		}
	}
	m.wantWhatLasts()
}

// wantWhatLasts checks on each node that the first day's outages are open and acknowledged, and that the silence holds.
func (m *team) wantWhatLasts() {
	m.t.Helper()
	for _, n := range m.Nodes {
		for command, texts := range map[string][]string{"status": {spare, "it is only a spare", attic, "the attic can wait"}, "silences": {silenced}} {
			out, _ := n.Run(command)
			if slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(out, text) }) {
				m.t.Errorf("on day %d, dmonitor %s on %s lacks one of %q:\n%s", m.ahead/day, command, n.Addr, texts, out)
			}
		}
	}
}

// awaitOldOutagesGone waits until the log has only the two outages that are open.
func (m *team) awaitOldOutagesGone() {
	m.t.Helper()
	var hosts []string
	rig.Until(m.t, "the outages of last year are removed", func() bool {
		hosts = nil
		for _, o := range m.outages(m.Nodes[0]) {
			hosts = append(hosts, o.Host)
		}
		return !slices.Contains(hosts, www) && !slices.Contains(hosts, nas)
	})
	if !slices.Equal(hosts, []string{spare, attic}) {
		m.t.Errorf("the log has events of %q", hosts)
	}
}

// lastDay ends the first day's outages. Whoever got the beginning gets the end, and nobody was reminded in between.
func (m *team) lastDay() {
	letters := len(m.Mails("announce@example.com"))
	m.Up(spare)
	m.awaitMails(1, "UP", spare, "ops", "bob", "boss")
	m.alert(attic, "resolved")
	m.awaitMails(1, "UP", attic, "ops", "bob")
	m.awaitMails(letters+1, "", "", "announce")
	m.Shows(m.Nodes[2], "", "All services are operational")
	m.awaitMails(2, "", spare, "ops", "bob", "boss")
	m.awaitMails(2, "", attic, "ops", "bob")
	m.awaitMails(0, "", spare, "ann") // The swap is forgotten by now, but she never had these outages.
	m.awaitMails(0, "", attic, "ann")
	m.awaitMails(10, "", "", "announce") // Five incidents, each with its end.
	m.awaitStatus("dmonitor itself: OK", true)
	for _, l := range m.Post.Letters() {
		m.t.Logf("%s  %s", l.To[0], l.Subject)
	}
}
