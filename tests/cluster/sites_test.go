//go:build cluster

package cluster

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// Two nodes of one site have one vote together. If only they see the host down, there is no outage until another site sees
// it down, too. The votes in the event and in the mail name the sites.
func TestSitesVoteOnce(t *testing.T) {
	t.Parallel()
	s := rig.NewStage(t, 3, interval)
	rig.WaitClients(t, s.Nodes)
	for _, n := range s.Nodes[:2] { // one after the other, so that there is a majority all the time
		n.Stop()
		n.Set("DMONITOR_SITE", "frankfurt")
		n.Start()
		rig.WaitClients(t, s.Nodes)
	}
	results := rig.Subscribe(t, s.Nodes[0].Addr+":4222", "dmonitor.results.>")
	outages := rig.Subscribe(t, s.Nodes[0].Addr+":4222", "dmonitor.outages.>")
	s.WaitResults(t, results, 3)
	rig.Until(t, "the sites are known", func() bool {
		out, _ := s.Nodes[0].Run("status")
		return strings.Count(out, " frankfurt ") == 2 && !strings.Contains(out, "BLIND")
	})
	s.Nodes[2].Stop()
	s.Host.Down()
	s.Settle(t, results, 2)
	if e := outages.Events(); len(e) != 0 {
		t.Fatalf("one site declared an outage: %s", e[0].Data)
	}
	s.Nodes[2].Start()
	rig.Until(t, "an opened event", func() bool { return len(outages.Events()) == 1 })
	e := outages.Events()[0]
	o, err := events.Decode[events.Outage](e.Subject, e.Data)
	if err != nil {
		t.Fatal(err)
	}
	if sites := strings.Join(o.Witnesses(events.Down), " "); sites != "frankfurt node-3" {
		t.Errorf("witnesses %q: %+v", sites, o.Votes)
	}
	rig.Until(t, "a mail", func() bool { return len(s.Inbox.Mails()) >= 1 })
	if m, err := json.Marshal(s.Inbox.Mails()[0]); err != nil || !strings.Contains(string(m), "2 of 2 sites") || !strings.Contains(string(m), "frankfurt") {
		t.Errorf("the mail doesn't speak of sites: %v\n%s", err, m)
	}
}

// Two of five sites run the check. If both die at the moment when the host goes down, others take their place: the outage is found, with as
// many witnesses as ever.
func TestChosenSitesDie(t *testing.T) {
	t.Parallel()
	s := rig.SetStage(t, 5, interval)
	file := filepath.Join(s.Nodes[0].Etc(), "hosts.d/127.0.0.1/tcp")
	old, err := os.ReadFile(file)
	if err == nil {
		err = os.WriteFile(file, append(old, "sites: 2\n"...), 0o644)
	}
	if err != nil {
		t.Fatal(err)
	}
	for _, n := range s.Nodes {
		n.Start()
	}
	rig.WaitClients(t, s.Nodes)
	results := rig.Subscribe(t, s.Nodes[0].Addr+":4222", "dmonitor.results.>")
	var chosen []string
	rig.Until(t, "only two nodes run the check", func() bool {
		start := len(results.Events())
		rig.Until(t, "ten results", func() bool { return len(results.Events()) >= start+10 })
		seen := map[string]bool{}
		for _, e := range results.Events()[start:] {
			seen[strings.Split(e.Subject, ".")[2]] = true
		}
		chosen = slices.Sorted(maps.Keys(seen))
		return len(chosen) == 2
	})
	var left *rig.Node
	for i, n := range s.Nodes {
		if slices.Contains(chosen, fmt.Sprintf("node-%d", i+1)) {
			n.Kill()
		} else {
			left = n
		}
	}
	s.Host.Down() // Not earlier: two dead nodes that have reported DOWN would keep the outage open.
	rig.Until(t, "a mail", func() bool { return len(s.Inbox.Mails()) >= 1 })
	outages := rig.Subscribe(t, left.Addr+":4222", "dmonitor.outages.>")
	s.Up(t)
	rig.Until(t, "the end of the outage", func() bool { return len(outages.Events()) == 1 })
	o, err := events.Decode[events.Outage](outages.Events()[0].Subject, outages.Events()[0].Data)
	if err != nil || o.Event != events.Closed {
		t.Errorf("%+v, %v", o, err)
	}
	if m, err := json.Marshal(s.Inbox.Mails()[0]); err != nil || !strings.Contains(string(m), "DOWN") {
		t.Errorf("the first mail: %v\n%s", err, m)
	}
}
