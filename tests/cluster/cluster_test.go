//go:build cluster

package cluster

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

func TestMain(m *testing.M) { rig.Main(m) }

// Three nodes on three addresses form a cluster; only one has the configuration. One outage causes exactly one opened and
// one closed event at a client of another node, and one mail each. This is what dmonitor is for.
func TestOneOutageIsToldOnce(t *testing.T) {
	t.Parallel()
	s := rig.NewStage(t, 3, interval)
	rig.WaitClients(t, s.Nodes)
	outages := rig.Subscribe(t, s.Nodes[1].Addr+":4222", "dmonitor.outages.>")
	proposals := "dmonitor.results.>"
	results := rig.Subscribe(t, s.Nodes[2].Addr+":4222", proposals)
	s.WaitResults(t, results, 3)

	s.Host.Down()
	rig.Until(t, "an opened event", func() bool { return len(outages.Events()) >= 1 })
	rig.Until(t, "a mail", func() bool { return len(s.Inbox.Mails()) >= 1 })
	if out, code := s.Nodes[2].Run("status"); code != 1 || !strings.Contains(out, "DOWN   127.0.0.1/tcp") {
		t.Errorf("status while down: exit code %d\n%s", code, out)
	}
	s.Settle(t, results, 3)

	s.Up(t)
	rig.Until(t, "a closed event", func() bool { return len(outages.Events()) >= 2 })
	rig.Until(t, "a second mail", func() bool { return len(s.Inbox.Mails()) >= 2 })
	s.Settle(t, results, 3)

	seen := outages.Events()
	if len(seen) != 2 || seen[0].Subject != "dmonitor.outages.opened.tcp.127.0.0.1" || seen[1].Subject != "dmonitor.outages.closed.tcp.127.0.0.1" {
		t.Fatalf("events: %+v, want one opened and one closed", seen)
	}
	if seen[0].Body.Outage != seen[1].Body.Outage || !strings.Contains(seen[0].Headers, "ce-type: org.dmonitor.outage.opened") {
		t.Errorf("events don't belong together or lack headers: %+v", seen)
	}
	if mails := s.Inbox.Mails(); len(mails) != 2 || mails[1].InReplyTo != mails[0].MessageID {
		t.Errorf("mails: %+v, want two, threaded", mails)
	}
	checkCommands(t, s)
	for _, n := range s.Nodes {
		n.Stop()
	}
}

// checkCommands checks that a node reports the outage as closed.
func checkCommands(t *testing.T, s *rig.Stage) {
	t.Helper()
	out, code := s.Nodes[0].Run("status", "--json")
	var status struct {
		Nodes []struct{ Node string }
		Down  []any
	}
	if err := json.Unmarshal([]byte(out), &status); err != nil || code != 0 || len(status.Nodes) != 3 || len(status.Down) != 0 {
		t.Errorf("status --json: exit code %d, %v\n%s", code, err, out)
	}
	if out, code := s.Nodes[1].Run("outages"); code != 0 || !strings.Contains(out, "recovered") || !strings.Contains(out, "127.0.0.1/tcp") {
		t.Errorf("outages: exit code %d\n%s", code, out)
	}
	if out, _ := s.Nodes[1].Run("outages", "--json"); strings.Count(out, "\n") != 2 {
		t.Errorf("outages --json: want two lines\n%s", out)
	}
	rig.Until(t, "both rounds are kept, and lead to the events of the log again", func() bool {
		out, code = s.Nodes[2].Run("replay")
		return code == 0 && strings.Contains(out, "1 outage opened, 1 closed") && strings.Contains(out, "the same decisions") &&
			!strings.Contains(out, "without a stored round")
	})
}

// Any node may be killed in the middle of an outage: people are still notified of the recovery, once.
func TestKilledNodeLosesNothing(t *testing.T) {
	t.Parallel()
	s := rig.NewStage(t, 3, interval)
	rig.WaitClients(t, s.Nodes)
	outages := rig.Subscribe(t, s.Nodes[0].Addr+":4222", "dmonitor.outages.>")
	results := rig.Subscribe(t, s.Nodes[0].Addr+":4222", "dmonitor.results.>")
	s.WaitResults(t, results, 3)
	s.Host.Down()
	rig.Until(t, "a mail", func() bool { return len(s.Inbox.Mails()) >= 1 })
	awaitRecorded(t, s.Nodes[0], "ops@example.com")
	s.Nodes[2].Kill()
	s.Up(t)
	rig.Until(t, "a closed event", func() bool { return len(outages.Events()) >= 2 })
	rig.Until(t, "a second mail", func() bool { return len(s.Inbox.Mails()) >= 2 })
	s.Settle(t, results, 2)
	if n, m := len(outages.Events()), len(s.Inbox.Mails()); n != 2 || m != 2 {
		t.Errorf("%d events and %d mails, want 2 and 2", n, m)
	}
}

// If two must agree, one node alone is blind: it opens no outage, and explains what to do.
func TestLoneNodeIsBlind(t *testing.T) {
	t.Parallel()
	s := rig.SetStage(t, 1, interval, "DMONITOR_AGREE=2")
	s.Nodes[0].Start()
	rig.WaitClients(t, s.Nodes)
	results := rig.Subscribe(t, s.Nodes[0].Addr+":4222", "dmonitor.results.>")
	outages := rig.Subscribe(t, s.Nodes[0].Addr+":4222", "dmonitor.outages.>")
	s.WaitResults(t, results, 1)
	s.Host.Down()
	s.Settle(t, results, 1)
	if e := outages.Events(); len(e) != 0 {
		t.Errorf("a lone node declared %+v", e)
	}
	out, code := s.Nodes[0].Run("status")
	if code != 1 || !strings.Contains(out, "BLIND") || !strings.Contains(out, "start or add a node") {
		t.Errorf("status: exit code %d\n%s", code, out)
	}
	rig.Until(t, "the log says that it is blind", func() bool { return strings.Contains(s.Nodes[0].Log(), "start or add a node") })
}

// If an edit has a mistake, dmonitor reports file and line, and keeps the last valid version.
func TestBadEditKeepsTheOldOne(t *testing.T) {
	t.Parallel()
	s := rig.NewStage(t, 1, interval)
	rig.WaitClients(t, s.Nodes)
	results := rig.Subscribe(t, s.Nodes[0].Addr+":4222", "dmonitor.results.>")
	s.WaitResults(t, results, 1)
	rig.Write(t, filepath.Join(s.Nodes[0].Etc(), "hosts.d/127.0.0.1/tcp"), "interval: 1s\ntimeuot: 1s\n")
	rig.Until(t, "the log names file and line", func() bool {
		return strings.Contains(s.Nodes[0].Log(), "hosts.d/127.0.0.1/tcp:2")
	})
	s.Settle(t, results, 1)
	if out, code := s.Nodes[0].Run("validate"); code != 1 {
		t.Errorf("validate: exit code %d\n%s", code, out)
	}
}
