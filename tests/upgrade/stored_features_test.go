//go:build upgrade

package upgrade

import (
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// storedFeatures: what format 3 began to store. Those are beats, the audit, checks from the API and incidents, and in the configuration
// people, secrets and status pages. The node with the files doesn't come back, so today's nodes have only what the release has stored.
func storedFeatures(t *testing.T, commit string) {
	const name, job = "web.example", "db.example/backup"
	c := quick(t, commit)
	c.keyed = true
	s := c.start(t, name)
	files, asked := s.nodes[0], s.nodes[1]
	for _, n := range s.nodes {
		write(t, n, "plugins/check_own", ownPlugin, 0o755)
		write(t, n, "editors.yaml", "networks: [127.0.0.1]\n", 0o644)
	}
	rig.WritePing(t, files.Etc())
	write(t, files, "secrets.d/shop", "ann:geheim\n", 0o600)
	write(t, files, "hosts.d/"+name+"/own", "interval: 3s\nsecrets: [shop]\n", 0o644)
	write(t, files, "hosts.d/"+job, "expect: every 1h\ninterval: 3s\n", 0o644)
	write(t, files, "status.d/shop/page", "components: {Web: "+name+"/tcp}\n", 0o644)
	write(t, files, "people.d/eva", "role: editor\nhosts: [web*]\n", 0o644)
	token := prints(t, files, "creds token eva")
	check := fmt.Sprintf("plugin: tcp\ninterval: 3s\nargs: [%q]\n", s.hosts[name].HTTPAddr())
	rig.Until(t, "a check is stored", func() bool { return call(t, asked, token, "PUT /checks/"+name+"/stored", check)/100 == 2 })
	rig.Until(t, "a beat is accepted", func() bool { return rig.Beat(asked.BeatURL(job), "42 tables saved") })
	shows(t, asked, "Web")
	s.mustRun("incident", "open", "shop", "Slow search")
	prints(t, asked, "checks", name+"/own", name+"/stored")
	prints(t, asked, "audit", name+"/stored", "Slow search")
	shows(t, asked, "Slow search")
	entries := feed(t, asked)
	incidents, audit := s.wholeAnswer([]string{"incident", "list", "--json"}), s.wholeAnswer([]string{"audit", "--json"})

	for _, n := range s.nodes {
		n.Stop()
		n.Use("")
	}
	s.nodes = s.nodes[1:]
	for _, n := range s.nodes {
		n.Start()
	}
	rig.WaitClients(t, s.nodes)
	s.reportOK([]int{2, 3}, name, "own", "stored")
	shows(t, asked, "Slow search")
	if now := feed(t, asked); len(now) == 0 || !slices.Equal(now, entries) {
		t.Errorf("the feed of the status page:\n%q\nbefore:\n%q", now, entries)
	}
	prints(t, s.nodes[1], "checks "+job+" --json", "42 tables saved")
	rig.Until(t, "the job's address still works", func() bool { return rig.Beat(asked.BeatURL(job), "") })
	rig.Until(t, "eva may read her check", func() bool { return call(t, asked, token, "GET /checks/"+name+"/stored", "") == http.StatusOK })
	if code := call(t, asked, token, "PUT /checks/db.example/stored", check); code != http.StatusForbidden {
		t.Errorf("a check of a host that eva may not edit: %d", code)
	}
	if missing := lacks("incidents", incidents, s.wholeAnswer([]string{"incident", "list", "--json"})); missing != "" {
		t.Errorf("after the upgrade %s", missing)
	}
	s.wantAudit(audit)
}

// wantAudit checks that the audit still has all entries of an earlier answer to "audit --json".
func (s *stage) wantAudit(earlier []any) {
	s.t.Helper()
	was, _ := earlier[0].([]any)
	is, _ := s.wholeAnswer([]string{"audit", "--json"})[0].([]any)
	for _, entry := range was { // The audit may have grown.
		if !slices.ContainsFunc(is, func(e any) bool { return lacks("", entry, e) == "" }) {
			s.t.Errorf("after the upgrade the audit lacks %v", entry)
		}
	}
}
