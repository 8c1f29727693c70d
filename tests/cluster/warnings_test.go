//go:build cluster

package cluster

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// A plugin warns on all nodes, each time with another number. Somebody who wants warnings at once gets one mail, whichever node sends it, and
// none after a node was killed. When the check fails, the mail about the outage says since when there had been a warning.
func TestWarnings(t *testing.T) {
	t.Parallel()
	s := rig.SetStage(t, 3, interval)
	fails := filepath.Join(t.TempDir(), "fails")
	for _, n := range s.Nodes {
		executable(t, filepath.Join(n.Etc(), "plugins", "check_gauge"),
			"#!/bin/sh\n[ -e "+fails+" ] && { echo FAIL disk full; exit 2; }\necho \"WARNING disk $(date +%N) bytes left\"\nexit 1\n")
		rig.Write(t, filepath.Join(n.Etc(), "hosts.d", "127.0.0.1", "gauge"), "interval: "+interval.String()+"\n")
		rig.Write(t, filepath.Join(n.Etc(), "alert.d", "now@example.com"), "warnings: now\n")
		n.Start()
	}
	rig.WaitClients(t, s.Nodes)
	mails := func(part string) (found []string) {
		for _, m := range s.Inbox.Mails() {
			if text, err := json.Marshal(m); err == nil && strings.Contains(string(text), part) {
				found = append(found, string(text))
			}
		}
		return found
	}
	const subject = "Warning: 127.0.0.1/gauge"
	rig.Until(t, "a mail about the warning", func() bool { return len(mails(subject)) > 0 })
	rig.Until(t, "status says since when", func() bool {
		out, _ := s.Nodes[1].Run("status")
		return strings.Contains(out, "WARNING  127.0.0.1/gauge") && strings.Contains(out, "(since ")
	})
	s.Nodes[0].Kill()
	s.Nodes[0].Start()
	rig.WaitClients(t, s.Nodes)
	results := rig.Subscribe(t, s.Nodes[1].Addr+":4222", "dmonitor.results.>")
	s.WaitResults(t, results, 3)
	rig.Until(t, "the restarted node has the results again", func() bool { // A mail doesn't wait for them.
		info, err := rig.Results(t, s.Nodes[0])
		isBehind := func(p *jetstream.PeerInfo) bool { return !p.Current }
		return err == nil && info.Cluster != nil && info.Cluster.Leader != "" && !slices.ContainsFunc(info.Cluster.Replicas, isBehind)
	})
	if err := os.WriteFile(fails, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	rig.Until(t, "a mail about the outage", func() bool { return len(mails("DOWN gauge on 127.0.0.1")) > 0 })
	if m := mails("DOWN gauge on 127.0.0.1")[0]; !strings.Contains(m, "Warning: since ") || !strings.Contains(m, "bytes left)") {
		t.Errorf("it doesn't mention the warning:\n%s", m)
	}
	if n := len(mails(subject)); n != 1 {
		t.Errorf("%d mails about the warning:\n%s", n, strings.Join(mails(subject), "\n"))
	}
}
