//go:build cluster

package cluster

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone/twiliotest"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// Three nodes place one call, and one for a test. The key acknowledges on a node that has neither the file nor the secret in its folder.
func TestPressingOneAcknowledges(t *testing.T) {
	t.Parallel()
	const page = "http://planted.localhost"
	s, twilio := rig.SetStage(t, 3, interval, "DMONITOR_HTTP_URL="+page), twiliotest.New(t)
	rig.Write(t, filepath.Join(s.Nodes[0].Etc(), "alert.d/call/ann"), fmt.Sprintf("url: %s\nsettings: {account: %s, token: %s, from: %q, to: %q, answers: key}\n",
		twilio.URL, twiliotest.Account, twiliotest.Token, twiliotest.From, twiliotest.To))
	if err := os.Chmod(filepath.Join(s.Nodes[0].Etc(), "alert.d/call/ann"), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, n := range s.Nodes {
		n.Start()
	}
	rig.Until(t, "every node knows the recipient", func() bool {
		return !slices.ContainsFunc(s.Nodes, func(n *rig.Node) bool {
			out, _ := n.Run("status", "--json")
			return !strings.Contains(out, `"recipients": 2`)
		})
	})
	for _, n := range s.Nodes {
		n.AwaitReady() // The test notification asks every mailer.
	}
	press := func(call int, want string) {
		t.Helper()
		address := twiliotest.Action(t, twilio.Now().Calls[call].TwiML)
		status, twiml := twiliotest.Press(t, strings.Replace(address, page, "http://"+s.Nodes[2].Addr+":8080", 1), address, twiliotest.Token, "1")
		if status != http.StatusOK || !strings.Contains(twiml, want) {
			t.Fatalf("got %d %s, want %q", status, twiml, want)
		}
	}
	if out, code := s.Nodes[0].Run("notify", "--test", "call/ann"); code != 0 || len(twilio.Now().Calls) != 1 {
		t.Fatalf("%d calls:\n%s", len(twilio.Now().Calls), out)
	}
	press(0, "The key works")
	s.Host.Down()
	rig.Until(t, "the phone rings", func() bool { return len(twilio.Now().Calls) > 1 })
	press(1, "Acknowledged 1 outage")
	rig.Until(t, "status names her", func() bool { out, _ := s.Nodes[1].Run("status"); return strings.Contains(out, "call/ann") })
	s.Up(t)
	rig.Until(t, "the mail about the end", func() bool { return len(s.Inbox.Mails()) >= 2 })
	if calls := twilio.Now().Calls; len(calls) != 2 {
		t.Errorf("the calls are %+v", calls)
	}
}
