//go:build cluster

package cluster

import (
	"encoding/pem"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/services/mailer/channels/slacktest"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// One of three nodes listens to Slack, whose certificate is from a private authority. A press works after the connection has gone silent, and
// after that node was killed. Without a majority, the person reads that her press has failed.
func TestSlackPressOutlivesItsConnection(t *testing.T) {
	t.Parallel()
	slack := slacktest.NewTLS(t, map[string]string{"ann@example.com": "UANN"})
	authority := filepath.Join(t.TempDir(), "ca.pem")
	rig.Write(t, authority, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: slack.Certificate().Raw})))
	s := rig.SetStage(t, 3, interval, "SSL_CERT_FILE="+authority, "DMONITOR_GRACE=1h")
	for _, n := range s.Nodes {
		n.WritePrivate("alert.d/slack/ops", fmt.Sprintf("url: %s/api\nsettings: {token: %s, channel: %s, answers: %s, mention: 'rota/ops, bob@example.com'}\n",
			slack.URL, slacktest.BotToken, slacktest.Channel, slacktest.AppToken))
		rig.Write(t, filepath.Join(n.Etc(), "people.d/ann"), "notify: [ann@example.com]\n")
		rig.Write(t, filepath.Join(n.Etc(), "oncall.d/ops"), "weekly from 2020-01-06 09:00 UTC ann\n")
		n.Start()
	}
	for _, n := range s.Nodes {
		rig.Until(t, "the node has made its lookups", func() bool { return strings.Contains(n.Log(), "can't mention bob@example.com") })
	}
	rig.Until(t, "status names the stranger", func() bool { out, _ := s.Nodes[0].Run("status"); return strings.Contains(out, "can't mention bob@") })
	s.Host.Down()
	i := -1
	rig.Until(t, "the outage mentions ann, and has buttons", func() bool {
		i = slices.IndexFunc(slack.Now().Messages, func(m slacktest.Message) bool {
			return len(m.Buttons) == 2 && strings.HasSuffix(m.Text, "<@UANN>")
		})
		return i >= 0
	})
	message := slack.Now().Messages[i]
	const acknowledge, remind = 0, 1

	awaitSocket(t, slack, 0)
	slack.Silence()
	opened := awaitSocket(t, slack, 1)
	pressInSlack(t, slack, message, remind, "A reminder comes in")
	message = awaitOneEdit(t, slack, i)

	listener, others := slackListener(t, s.Nodes)
	listener.Kill()
	awaitSocket(t, slack, opened)
	pressInSlack(t, slack, message, acknowledge, "No more reminders")
	if out, _ := others[0].Run("why", "127.0.0.1/tcp"); !strings.Contains(out, "annika pressed the button") {
		t.Errorf("why:\n%s", out)
	}

	listener, others = slackListener(t, others)
	if out, code := listener.Run("unack", "127.0.0.1/tcp"); code != 0 {
		t.Fatalf("unack:\n%s", out)
	}
	others[0].Kill()
	pressInSlack(t, slack, message, acknowledge, "That failed")
	for _, n := range s.Nodes {
		for _, secret := range []string{slacktest.Ticket, slacktest.AppToken, slacktest.BotToken} {
			if strings.Contains(n.Log(), secret) {
				t.Errorf("the log of %s has %s", n.Addr, secret)
			}
		}
	}
}

// awaitOneEdit returns a message once it shows annika's acknowledgement. It keeps its buttons, and no other node repeats the news.
func awaitOneEdit(t *testing.T, slack *slacktest.Server, i int) slacktest.Message {
	t.Helper()
	rig.Until(t, "the message is edited", func() bool { return strings.Contains(slack.Now().Messages[i].Text, "ACKNOWLEDGED") })
	time.Sleep(5 * time.Second) // for the other nodes
	now := slack.Now()
	m := now.Messages[i]
	if len(m.Buttons) != 2 || strings.Contains(m.Text, "<@") || !strings.Contains(m.Text, "annika pressed the button and acknowledged") {
		t.Fatalf("got %+v", m)
	}
	edits := slices.DeleteFunc(slices.Clone(now.Requests), func(method string) bool { return method != "chat.update" })
	naming := slices.DeleteFunc(slices.Clone(now.Messages), func(m slacktest.Message) bool { return !strings.Contains(m.Text, "annika") })
	if len(edits) != 1 || len(naming) != 1 {
		t.Errorf("got %d edits, and her name in %+v", len(edits), naming)
	}
	t.Log(m.Text)
	return m
}

// awaitSocket waits until more sockets were opened than before, and exactly one listens. It returns how many were opened.
func awaitSocket(t *testing.T, slack *slacktest.Server, before int) int {
	t.Helper()
	rig.Until(t, "one node listens", func() bool { now := slack.Now(); return now.Opened > before && now.Listening == 1 })
	return slack.Now().Opened
}

func pressInSlack(t *testing.T, slack *slacktest.Server, m slacktest.Message, button int, want string) {
	t.Helper()
	before := len(slack.Now().Replies)
	slack.Press(m, button, "annika")
	rig.Until(t, "she gets a reply", func() bool { return len(slack.Now().Replies) > before })
	if got := slack.Now().Replies[before]; !strings.Contains(got, want) {
		t.Fatalf("got %q, want %q", got, want)
	}
	t.Log(slack.Now().Replies[before])
}

// slackListener returns the node that has handled a press, and the others.
func slackListener(t *testing.T, nodes []*rig.Node) (listener *rig.Node, others []*rig.Node) {
	t.Helper()
	i := -1
	rig.Until(t, "a node has logged the press", func() bool {
		i = slices.IndexFunc(nodes, func(n *rig.Node) bool { return strings.Contains(n.Log(), "by slack/ops, in the channel") })
		return i >= 0
	})
	return nodes[i], slices.Concat(nodes[:i], nodes[i+1:])
}
