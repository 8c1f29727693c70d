//go:build upgrade

package upgrade

import (
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/subscriber"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// busyShop starts one node of a program; empty: today's. Its team uses what came with format 6:
//   - A rule sends the alerts of the team db to a rota with turns of some hours, in which bob is on call. He has heard of the alert Full.
//   - A silence by label suppresses the alert Slow.
//   - patient.example is down, and waits for its "for". unwanted.example is down, and has "recipients: none".
//   - Eve and joe have subscribed to the status page, and got the incident Checkout.
//   - Dan has answered a drill.
func busyShop(t *testing.T, binary string) *team {
	t.Helper()
	c := quick(t, lastRelease)
	c.binary = binary
	c.nodes = 1
	c.keyed = true
	m := newTeam(c.start(t, "all.example"))
	n := m.nodes[0]
	page := "url: " + pageURL + "/status/shop\ncomponents: {Web: all.example}\nsubscribe: mail\nmail_from: status@example.com\n"
	for name, text := range map[string]string{
		"people.d/ann":                 "role: admin\nnotify: [ann@example.com]\n",
		"people.d/dan":                 "role: operator\nnotify: [call/kim]\n",
		"oncall.d/db":                  "every 12 hours from 2020-01-06 09:00 UTC bob\n",
		"oncall.d/night":               "daily from 2020-01-06 09:00 UTC dan\n",
		"inbound.d/script":             "recipients: [rota/ops]\nrules: [{labels: {team: db}, recipients: [rota/db]}]\nkey: " + senderKey + "\n",
		"hosts.d/patient.example/tcp":  m.addHost("patient.example", c.interval, 1) + "for: 1h\n",
		"hosts.d/unwanted.example/tcp": m.addHost("unwanted.example", c.interval, 1) + "recipients: none\n",
		"status.d/shop/page":           page + "mails_per_minute: 600\nsmtp_url: " + m.post.URL(0) + "\n",
	} {
		rig.Write(t, filepath.Join(m.repository, name), text)
	}
	prints(t, n, "apply --yes "+m.repository)
	shows(t, n, "Web")

	list := filepath.Join(t.TempDir(), "subscribers.csv")
	rig.Write(t, list, "eve@example.com\njoe@example.com\n")
	prints(t, n, "subscribers shop --add "+list)
	m.mustRun("incident", "open", "shop", "Checkout")

	prints(t, n, "silence --label stage=test --for 1h")
	m.downUnnoticed("patient.example")
	m.downUnnoticed("unwanted.example")
	m.reportForDB("Slow", "test")
	m.awaitEvent("test.example", events.Opened)
	m.reportForDB("Full", "live")
	m.awaitMail("bob", "DOWN Full")
	m.answerDrill()
	m.awaitMail("eve", "Checkout")
	m.awaitMail("joe", "Checkout")
	return m
}

// reportForDB sends an alert with the labels team=db and stage. Each stage has its own host.
func (m *team) reportForDB(title, stage string) {
	m.t.Helper()
	body := fmt.Sprintf(`{"id":%q,"title":%[1]q,"host":"%s.example","status":"firing","labels":{"team":"db","stage":%[2]q}}`, title, stage)
	rig.Until(m.t, "the node accepts "+body, func() bool {
		_, code := send(m.t, m.nodes[0], "", "POST /alerts/"+senderKey, body)
		return code == http.StatusOK
	})
}

// answerDrill lets dan start a drill on his page, and answer its call.
func (m *team) answerDrill() {
	m.t.Helper()
	n := m.nodes[0]
	send(m.t, n, prints(m.t, n, "creds token dan"), "POST /do/drill", "")
	rig.Until(m.t, "the phone rings", func() bool { return len(m.twilio.Now().Calls) > 0 })
	m.press(n)
}

// storedShop: what format 6 began to store. Those are subscribers and how far their mails have come, drills, silences by label, and the
// new keys of checks, senders and rotas.
func storedShop(t *testing.T, commit string) {
	m := busyShop(t, programOf(t, commit))
	n := m.nodes[0]
	m.finished(0)
	rig.Until(t, "no mail waits for a subscriber", func() bool {
		return strings.Contains(strings.ReplaceAll(prints(t, n, "subscribers shop --json"), " ", ""), `"waiting_mails":0`)
	})
	prints(t, n, "oncall list --json", `"answered"`)
	stillAnswers := m.remember("outages --json", "silences --json", "subscribers shop --json", "oncall list --json", "inbound --json")
	audit := m.wholeAnswer([]string{"audit", "--json"})

	m.upgradeAll()
	stillAnswers()
	m.wantAudit(audit)
	prints(t, n, "whom --alert script team=db", "bob")
	m.unsubscribe("joe")
	m.mustRun("incident", "open", "shop", "Search")
	m.awaitMail("eve", "Search")
	m.finished(0)
	if slow := m.mailsWith("bob", "Slow"); slow > 0 {
		t.Errorf("bob got %d mails about the silenced alert", slow)
	}
	m.mustRun("unsilence", "stage=test")
	m.awaitMail("bob", "Slow")
	m.finished(0)
	m.wantOnce("bob", "DOWN Full", "Slow")
	m.wantOnce("eve", "Checkout", "Search")
	m.wantMails("patient.example", nil)
	m.wantMails("unwanted.example", nil)
}

// unsubscribe follows the link in a subscriber's first mail.
func (m *team) unsubscribe(person string) {
	m.t.Helper()
	address := person + "@example.com"
	letters := m.post.Letters()
	first := letters[slices.IndexFunc(letters, func(l rig.Letter) bool { return slices.Contains(l.To, address) })]
	link, err := url.Parse(first.Link(subscriber.Unsubscribe))
	must(m.t, err)
	shows(m.t, m.nodes[0], "Web")
	link.Host = m.nodes[0].Addr + ":8080"
	code, body := rig.Submit(link.String(), "List-Unsubscribe=One-Click", "")
	if strings.Contains(prints(m.t, m.nodes[0], "subscribers shop"), address) {
		m.t.Errorf("%s is still subscribed. The link answered %d:\n%s", person, code, body)
	}
}

// Today's answers about what came with format 6 are like the release's.
func TestInterfacesOfAShop(t *testing.T) {
	t.Parallel()
	lines := []string{
		"status --json", "outages --json", "silences --json", "audit --json", "oncall list --json", "inbound script --json",
		"subscribers shop --json", "subscribers nowhere", "whom --alert script team=db --json", "whom --alert nobody team=db",
		"whom unwanted.example/tcp --json", "checks patient.example/tcp --json", "why patient.example/tcp --json", "why test.example --json",
		"apply REPOSITORY --dry-run --since 1d --json", "notify --drill person/nobody", "unsilence team=nobody",
	}
	requests := []string{
		"GET /api/incidents", "GET /api/overview", "GET /api/v1/silences", "GET /api/v1/subscribers", "GET /api/v1/subscribers/shop",
		"GET /api/v1/subscribers/nowhere", "POST /status/shop/subscribe",
	}
	teamsAnswerAlike(t, busyShop(t, rig.ReleasedBinary(t, lastRelease)), busyShop(t, ""), lines, requests)
}
