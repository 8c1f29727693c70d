//go:build cluster

package cluster

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/demo/inbox"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// flagPlugin fails while a file beside it has its name and ".down".
const flagPlugin = `#!/bin/sh
if [ -e "$0.down" ]; then echo "FAIL no route to host"; else echo OK; fi
`

// flags are nodes whose results the test sets, each one separately.
type flags struct {
	t     *testing.T
	nodes []*rig.Node
}

func (f flags) plugin(i int) string { return filepath.Join(f.nodes[i].Etc(), "plugins/check_flag") }

func (f flags) down(nodes ...int) {
	for _, i := range nodes {
		rig.Write(f.t, f.plugin(i)+".down", "")
	}
}

func (f flags) up() {
	for i := range f.nodes {
		os.Remove(f.plugin(i) + ".down")
	}
}

// why runs dmonitor why on a node until the first line of the answer is as wanted, and returns the whole answer.
func (f flags) why(want string, args ...string) (out string) {
	f.t.Helper()
	line := regexp.MustCompile("^" + want + "$")
	f.t.Cleanup(func() {
		if f.t.Failed() {
			f.t.Logf("want %s, last answer:\n%s", want, out)
		}
	})
	rig.Until(f.t, "the answer: "+want, func() bool {
		var code int
		out, code = f.nodes[2].Run(append([]string{"why", "www.example.com/flag"}, args...)...)
		first, _, _ := strings.Cut(out, "\n")
		return code == 0 && line.MatchString(first)
	})
	return out
}

// dmonitor why explains why people were notified or not, with the votes and their times.
func TestWhy(t *testing.T) {
	t.Parallel()
	box, err := inbox.New(inbox.Options{SMTPListen: "127.0.0.1:0", HTTPListen: "127.0.0.1:0"})
	if err != nil {
		t.Fatal(err)
	}
	rig.Background(t, box.Run)
	f := flags{t, rig.NewNodes(t, 3, map[string]string{
		"hosts.d/www.example.com/flag": "interval: 2s\ntimeout: 2s\n",
		"alert.d/ops@example.com":      "",
	}, "DMONITOR_SMTP_URL=smtp://"+box.SMTPAddr(), "DMONITOR_MAIL_FROM=dmonitor@example.com")}
	for i, n := range f.nodes {
		rig.Write(t, f.plugin(i), flagPlugin)
		if err := os.Chmod(f.plugin(i), 0o755); err != nil {
			t.Fatal(err)
		}
		n.Start()
	}
	rig.WaitClients(t, f.nodes)
	f.why("no node reported DOWN: the latest result of all 3 nodes is OK, .* ago")
	if out, code := f.nodes[0].Run("why", "www.example.com/flog"); code != 1 || !strings.Contains(out, "did you mean www.example.com/flag?") {
		t.Errorf("no such check: exit code %d\n%s", code, out)
	}

	f.down(1)
	out := f.why(`not notified: only node-2 reported DOWN \(1 node, 2 needed\); node-1 and node-3 reported OK .*`)
	if !regexp.MustCompile(`(?m)^node-2 +FAIL no route to host +.*(\d+ ms|\d+\.\d s)$`).MatchString(out) {
		t.Errorf("no vote of node-2:\n%s", out)
	}

	// After midnight, the time has a date.
	const sent = `notified ops@example.com at (\d{4}-\d\d-\d\d )?\d\d:\d\d:\d\d: node-\d.* and node-\d reported DOWN at the same time`
	f.down(0, 1, 2)
	f.why(sent)
	f.up()
	rig.Until(t, "it is up", func() bool { return len(box.Mails()) == 2 })
	f.why(sent)

	f.silence("ann", "www.*", "new firewall")
	f.down(0, 1, 2)
	f.why(`not notified so far: ann has silenced www\.\* until .* \(new firewall\)`)
	if n := len(box.Mails()); n != 2 {
		t.Errorf("%d mails, want 2", n)
	}
}

// silence makes a member silence some checks for an hour, as an operator would.
func (f flags) silence(by, pattern, because string) {
	f.t.Helper()
	file, _ := rig.Mint(f.t, rig.Key(), events.CredentialOperator, by)
	b, err := bus.Open(f.t.Context(), bus.Options{
		URL: "nats://" + f.nodes[0].Addr + ":4222", Creds: file, Kind: events.CredentialOperator, Node: by, Log: zerolog.Nop(),
	})
	if err != nil {
		f.t.Fatal(err)
	}
	defer b.Close(context.Background())
	o := events.Order{Kind: events.OrderSilence, Pattern: pattern, For: events.Millis(time.Hour), Because: because}
	if _, err := b.Do(f.t.Context(), o, nil); err != nil {
		f.t.Fatal(err)
	}
}
