//go:build cluster

package cluster

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone/twiliotest"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// The node that has sent the first step of a drill is killed. Another one calls her, and the key ends the drill. Then an outage gets the one
// call that the limit allows, and her key counts as her latest answer.
func TestDrillOutlivesItsNode(t *testing.T) {
	t.Parallel()
	const page = "http://planted.localhost"
	s, twilio := rig.SetStage(t, 3, interval, "DMONITOR_HTTP_URL="+page, "DMONITOR_GRACE=1h"), twiliotest.New(t)
	for _, n := range s.Nodes {
		call := filepath.Join(n.Etc(), "alert.d/call/ann")
		rig.Write(t, call, fmt.Sprintf("hosts: off\nurl: %s\nsettings: {account: %s, token: %s, from: %q, to: %q, answers: key, per_hour: 1}\n",
			twilio.URL, twiliotest.Account, twiliotest.Token, twiliotest.From, twiliotest.To))
		if err := os.Chmod(call, 0o600); err != nil {
			t.Fatal(err)
		}
		rig.Write(t, filepath.Join(n.Etc(), "people.d/ann"), "role: viewer\nnotify: [ann@example.com, call/ann after 8s]\n")
		rig.Write(t, filepath.Join(n.Etc(), "alert.d/rota/ops"), "")
		rig.Write(t, filepath.Join(n.Etc(), "oncall.d/ops"), "weekly from 2020-01-06 09:00 UTC ann\n")
		n.Start()
	}
	rig.Until(t, "she is known", func() bool { out, _ := s.Nodes[0].Run("oncall"); return strings.Contains(out, "not recorded") })
	type ending struct {
		out  string
		code int
	}
	ended := map[*rig.Node]chan ending{}
	outputs := make([]testkit.Log, len(s.Nodes))
	for i, n := range s.Nodes { // Three commands start one drill.
		own := make(chan ending, 1)
		ended[n] = own
		go func() {
			code := n.RunTo(&outputs[i], &outputs[i], "notify", "--drill", "person/ann")
			own <- ending{outputs[i].String(), code}
		}()
	}
	for i := range outputs { // A command that begins during an election may fail.
		rig.Until(t, "the command watches the drill", func() bool { return outputs[i].Count("It ends when ann acknowledges") > 0 })
	}
	sender := -1
	rig.Until(t, "the first step is sent", func() bool {
		for i, n := range s.Nodes {
			if strings.Contains(n.Log(), "ann@example.com is sent") {
				sender = i
			}
		}
		return sender >= 0
	})
	s.Nodes[sender].Kill()
	survivor := s.Nodes[(sender+1)%len(s.Nodes)]
	press := func(call int, said, want string) {
		t.Helper()
		rig.Until(t, "the phone rings", func() bool { return len(twilio.Now().Calls) > call })
		script := twilio.Now().Calls[call].TwiML
		address := twiliotest.Action(t, script)
		status, twiml := twiliotest.Press(t, strings.Replace(address, page, "http://"+survivor.Addr+":8080", 1), address, twiliotest.Token, "1")
		if status != http.StatusOK || !strings.Contains(script, said) || !strings.Contains(twiml, want) {
			t.Fatalf("%s: got %d %s, want %q", script, status, twiml, want)
		}
	}
	press(0, "This is a drill.", "Acknowledged the drill.")
	if e := <-ended[survivor]; e.code != 0 || !strings.Contains(e.out, "by call/ann, with the key 1.") {
		t.Errorf("exit code %d:\n%s", e.code, e.out)
	}

	s.Host.Down()
	press(1, "is down", "Acknowledged 1 outage")
	if out, _ := survivor.Run("oncall"); !strings.Contains(out, "an outage at") || !strings.Contains(out, "by call/ann, with the key 1") {
		t.Errorf("oncall:\n%s", out)
	}
	s.Nodes[sender].Start() // The command on its machine may wait for it.
	for n, own := range ended {
		if n != survivor {
			t.Logf("%+v", <-own)
		}
	}
	if calls := twilio.Now().Calls; len(calls) != 2 {
		t.Errorf("the calls are %+v", calls)
	}
}
