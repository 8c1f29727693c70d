package channels

import (
	"net/http"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/channels/slacktest"
)

// withTokens gives each subject a token and a link.
func withTokens(n events.Notification) events.Notification {
	for i := range n.Subjects {
		n.Subjects[i].Answer = token
		n.Subjects[i].Acknowledge = "https://dmonitor.example.com/ack/" + n.Subjects[i].Outage
	}
	return n
}

func postToSlack(t *testing.T, server *slacktest.Server, n events.Notification) slacktest.Message {
	t.Helper()
	if _, f := Send(t.Context(), "slack", Settings(server.Settings("mention", "rota/ops, UANN")), n); f != nil {
		t.Fatal(f)
	}
	all := server.Now().Messages
	return all[len(all)-1]
}

func TestSlackButtonsAndMentions(t *testing.T) {
	many := withTokens(storm("slack", 30)).Subjects
	many[0].Host = strings.Repeat("long.", 40)
	for name, c := range map[string]struct {
		change            func(*events.Notification)
		buttons, mentions int
	}{
		"an outage":        {func(*events.Notification) {}, 2, 1},
		"a hostile text":   {func(n *events.Notification) { n.Text += hostile() }, 2, 1},
		"a bundle":         {func(n *events.Notification) { n.Subjects, n.Answer, n.Acknowledge = many, token, many[0].Acknowledge }, 2, 1},
		"no stored bundle": {func(n *events.Notification) { n.Subjects = many }, 2 * maxAnswers, 1},
		"a drill":          {func(n *events.Notification) { n.Kind = "test" }, 1, 1},
		"acknowledged":     {func(n *events.Notification) { n.Subjects[0].Acknowledged = true }, 2, 0},
		"UP":               {func(n *events.Notification) { n.Subjects[0].Ends = true }, 0, 0},
		"a digest":         {func(n *events.Notification) { *n = notification("slack", "1", "digest", "digest", false) }, 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			n := withTokens(opened("slack"))
			c.change(&n)
			m := postToSlack(t, slacktest.New(t, nil), n)
			if len(m.Buttons) != c.buttons || len(slackMention.FindAllString(m.Text, -1)) != c.mentions {
				t.Errorf("got %d buttons and %q", len(m.Buttons), m.Text)
			}
			if c.buttons > 0 && !strings.Contains(m.Text, "/ack/") {
				t.Errorf("no link in %q", m.Text)
			}
		})
	}
}

func TestSlackButtonsEndWithTheOutage(t *testing.T) {
	server := slacktest.New(t, nil)
	first := postToSlack(t, server, withTokens(opened("slack")))
	postToSlack(t, server, closed("slack", first.Channel+"/"+first.TS))
	for _, m := range server.Now().Messages {
		if len(m.Buttons) > 0 || !strings.Contains(m.Text, "UP") {
			t.Errorf("got %+v", m)
		}
	}
}

// If Slack refuses the blocks, the whole text arrives without them.
func TestSlackRefusesBlocks(t *testing.T) {
	n := withTokens(opened("slack"))
	n.Subjects[0].Answer = strings.Repeat("x", 2001)
	if m := postToSlack(t, slacktest.New(t, nil), n); len(m.Buttons) > 0 || !strings.Contains(m.Text, "/ack/") {
		t.Errorf("got %+v", m)
	}
}

func TestSlackSettings(t *testing.T) {
	server := slacktest.New(t, nil)
	for want, more := range map[string][]string{
		"not an app-level token": {"answers", "yes"},
		"write rota/NAME":        {"mention", "<!channel>"},
		"names neither":          {"mention", "rota/ops, ntfy/ann"},
		"with a webhook":         {"token", "", "channel", ""},
	} {
		if err := Validate("slack", Settings(server.Settings(more...))); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: got %v", more, err)
		}
	}
}

func TestSlackLookUp(t *testing.T) {
	server := slacktest.New(t, map[string]string{"ann+ops@example.com": "UANN", "odd@example.com": "U1><!channel"})
	s := Settings(server.Settings())
	for address, want := range map[string]string{"ann+ops@example.com": "UANN", "bob@example.com": ""} {
		if id, f := LookUp(t.Context(), "slack/ops", s, address); id != want || f != nil {
			t.Errorf("%s: got %q and %v", address, id, f)
		}
	}
	if id, f := LookUp(t.Context(), "slack/ops", s, "odd@example.com"); f == nil || f.status != http.StatusOK {
		t.Errorf("a reply without an id: got %q and %v", id, f)
	}
}
