//go:build upgrade

package upgrade

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone/twiliotest"
	"github.com/dmonitor/dmonitor/tests/rig"
)

const (
	senderKey = "script-0123456789"
	pageURL   = "http://monitor.localhost"

	// The rota "former" is only in the first version of a busy team's folder.
	formerFile = "oncall.d/former"
	formerRota = "weekly from 2020-01-06 09:00 UTC carl@example.com\n"
)

// team is a stage with what came in format 5. An applied folder has the rota ops, in which ann is on call, and a script whose alerts go to
// that rota. It also has bob, and the phone call/kim, whose token is a secret by name.
type team struct {
	*stage
	repository string
	twilio     *twiliotest.Server
	token      string // ann's
}

// newTeam applies the folder through the first node. The stage needs a cluster key.
func newTeam(s *stage) *team {
	s.t.Helper()
	m := &team{stage: s, repository: s.t.TempDir(), twilio: twiliotest.New(s.t)}
	phone := fmt.Sprintf("{account: %s, token: %q, from: %q, to: %q, answers: key}", twiliotest.Account, "{{secret.twilio}}", twiliotest.From, twiliotest.To)
	for name, text := range map[string]string{
		"cluster.yaml":     "url: " + pageURL + "\n",
		"people.d/ann":     "role: operator\nnotify: [ann@example.com]\n",
		"people.d/bob":     "role: operator\nnotify: [bob@example.com]\n",
		"oncall.d/ops":     "weekly from 2020-01-06 09:00 UTC ann\n",
		formerFile:         formerRota,
		"inbound.d/script": "recipients: [rota/ops]\nkey: " + senderKey + "\n",
		"secrets.d/twilio": twiliotest.Token + "\n",
		"alert.d/call/kim": "hosts: off\noperator: false\nurl: " + m.twilio.URL + "\nsettings: " + phone + "\n",
	} {
		rig.Write(s.t, filepath.Join(m.repository, name), text)
	}
	prints(s.t, s.nodes[0], "apply "+m.repository)
	for _, n := range s.nodes {
		prints(s.t, n, "oncall list ops", "ann")
	}
	m.token = prints(s.t, s.nodes[0], "creds token ann")
	return m
}

// busyTeam starts one node of a program; empty: today's. Then the team works:
//   - The folder gets a second version.
//   - Bob takes ann's turn, and she plans an absence.
//   - The script's alert Over has ended, and Full is open. Slow is acknowledged for an hour.
//   - Somebody raises the alert Broken, and kim's phone rings.
func busyTeam(t *testing.T, binary string) *team {
	t.Helper()
	c := quick(t, lastRelease)
	c.binary = binary
	c.nodes = 1
	c.keyed = true
	m := newTeam(c.start(t, "all.example"))
	n := m.nodes[0]

	rig.Until(t, "carl's turn is recorded", func() bool {
		out, _ := n.Run("report", "--oncall", "--month", thisMonth())
		return strings.Contains(out, "carl@example.com")
	})
	must(t, os.Remove(filepath.Join(m.repository, formerFile)))
	prints(t, n, "apply --yes "+m.repository)

	m.swap(n)
	m.mustRun("oncall", "away", "ann", "--yes", "--from", time.Now().UTC().AddDate(0, 0, 10).Format(time.DateOnly))

	m.report(n, "Over", "firing")
	m.awaitMail("bob", "DOWN Over")
	m.report(n, "Over", "resolved")
	m.awaitMail("bob", "UP Over")
	m.report(n, "Slow", "firing")
	m.awaitMail("bob", "DOWN Slow")
	m.mustRun("ack", "db.example", "--for", "1h")
	m.report(n, "Full", "firing")
	m.awaitMail("bob", "DOWN Full")
	m.ring(n, "shop.example")
	return m
}

// swap gives ann's turn to bob, and waits until both are notified.
func (m *team) swap(n *rig.Node) {
	m.t.Helper()
	prints(m.t, n, "oncall take ops --person bob --for 2h")
	m.awaitMail("ann", swapped)
	m.awaitMail("bob", swapped)
}

// swapped is in the subject of the mails about the swap.
const swapped = "bob is on call (ops) from"

// report sends the script's alert about db.example to a node.
func (m *team) report(n *rig.Node, title, status string) {
	m.t.Helper()
	body := fmt.Sprintf(`{"id":%q,"title":%[1]q,"host":"db.example","status":%q}`, title, status)
	rig.Until(m.t, n.Addr+" accepts "+body, func() bool {
		_, code := send(m.t, n, "", "POST /alerts/"+senderKey, body)
		return code == http.StatusOK
	})
}

// ring raises the alert Broken on a host, and waits until kim's phone rings.
func (m *team) ring(n *rig.Node, host string) {
	m.t.Helper()
	before := len(m.twilio.Now().Calls)
	prints(m.t, n, "alert "+host+" Broken --to call/kim")
	rig.Until(m.t, "the phone rings", func() bool { return len(m.twilio.Now().Calls) > before })
}

// pressOne sends the key 1 of the latest call to a node, which must acknowledge the call's outage.
func (m *team) pressOne(n *rig.Node) {
	m.t.Helper()
	if code, twiml := m.press(n); !strings.Contains(twiml, "Acknowledged 1 outage") {
		m.t.Errorf("the key at %s: %d %s", n.Addr, code, twiml)
	}
}

// press sends that key, and returns the node's reply.
func (m *team) press(n *rig.Node) (code int, twiml string) {
	m.t.Helper()
	calls := m.twilio.Now().Calls
	signed := twiliotest.Action(m.t, calls[len(calls)-1].TwiML)
	to := strings.Replace(signed, pageURL, "http://"+n.Addr+":8080", 1)
	return twiliotest.Press(m.t, to, signed, twiliotest.Token, "1")
}

var calendarPath = regexp.MustCompile(`/calendar/ann/[\w.-]+\.ics`)

// subscribe makes a calendar feed for ann, and returns its path.
func (m *team) subscribe(n *rig.Node) string {
	m.t.Helper()
	send(m.t, n, m.token, "POST /do/feed", "seen=0")
	page, code := send(m.t, n, m.token, "GET /me", "")
	path := calendarPath.FindString(page)
	if path == "" {
		m.t.Fatalf("ann's page has no calendar: %d\n%s", code, page)
	}
	return path
}

// mailsWith counts a person's mails that have a text in their subject.
func (s *stage) mailsWith(person, text string) (n int) {
	for _, l := range s.post.Letters() {
		if strings.Contains(l.Subject, text) && slices.Contains(l.To, person+"@example.com") {
			n++
		}
	}
	return n
}

func (s *stage) awaitMail(person, text string) {
	s.t.Helper()
	rig.Until(s.t, person+" has the mail "+text, func() bool { return s.mailsWith(person, text) > 0 })
}

// wantOnce checks that a person got each of these mails once.
func (s *stage) wantOnce(person string, texts ...string) {
	s.t.Helper()
	for _, text := range texts {
		if n := s.mailsWith(person, text); n != 1 {
			s.t.Errorf("%s got %d mails %q, want 1: %s", person, n, text, strings.Join(s.subjects(), "; "))
		}
	}
}

// storedTeam: what format 5 began to store. Those are applied folders and their versions, swaps, absences and past turns, calendar feeds,
// alerts, acknowledgements with an end, and calls. A cluster has the same records as one node, and would make the gate longer.
func storedTeam(t *testing.T, commit string) {
	m := busyTeam(t, programOf(t, commit))
	n := m.nodes[0]
	calendar := m.subscribe(n)
	m.finished(0)
	stillAnswers := m.remember("outages --json", "oncall list --json", "config list --json", "config log --json", "inbound --json")
	audit := m.wholeAnswer([]string{"audit", "--json"})
	month := thisMonth()

	m.upgradeAll()
	stillAnswers()
	m.wantAudit(audit)
	if is := restored(t, n, "git --version 1", formerFile); is != formerRota {
		t.Errorf("the first version of %s is %q, want %q", formerFile, is, formerRota)
	}
	prints(t, n, "report --oncall --month "+month, "carl@example.com")
	says(t, n, "status", "until")
	if text, code := send(t, n, "", "GET "+calendar, ""); !strings.Contains(text, "BEGIN:VEVENT") {
		t.Errorf("ann's calendar: %d\n%s", code, text)
	}

	m.pressOne(n)
	if commit != format5 { // Its alerts are notified once more, as TestStoredAlertsGetTheirEnd shows.
		m.report(n, "Full", "firing")
	}
	m.report(n, "Full", "resolved")
	m.awaitMail("bob", "UP Full")
	m.finished(0)
	m.wantOnce("bob", swapped, "DOWN Over", "UP Over", "DOWN Slow", "DOWN Full", "UP Full")
	if calls := m.twilio.Now().Calls; len(calls) != 1 {
		t.Errorf("the phone rang %d times, want once", len(calls))
	}
}

// Nodes of both versions share a team's swaps, alerts and calls, whichever node is asked. People are notified of each once.
func TestTeamNextToTheLastRelease(t *testing.T) {
	t.Parallel()
	s, old, today := mixed(t, "web.example")
	m := newTeam(s)
	m.swap(today)
	prints(t, old, "oncall list ops", "bob")
	for _, turn := range []struct {
		title         string
		first, second *rig.Node
	}{{"Full", old, today}, {"Slow", today, old}} {
		m.report(turn.first, turn.title, "firing")
		m.awaitMail("bob", "DOWN "+turn.title)
		m.report(turn.second, turn.title, "firing")
		m.report(turn.second, turn.title, "resolved")
		m.awaitMail("bob", "UP "+turn.title)
	}
	m.ring(today, "shop.example")
	m.pressOne(old)
	m.pressOne(today)
	m.finished(0)
	m.wantOnce("ann", swapped)
	m.wantOnce("bob", swapped, "DOWN Full", "UP Full", "DOWN Slow", "UP Slow")
	if calls := m.twilio.Now().Calls; len(calls) != 1 {
		t.Errorf("the phone rang %d times, want once", len(calls))
	}
}
