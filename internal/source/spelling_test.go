package source

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Two folders for one host count as one host, and parents are found in any spelling.
func TestSpellingOfOneFolder(t *testing.T) {
	t.Parallel()
	names := Spelling{}
	names.Add("GW")
	names.Add("DB1")
	early := events.Definition{Host: "DB1", Test: "ssh"}
	late := early
	late.Host, late.Edited, late.Note = "db1", late.Edited.AddDate(0, 0, 1), "newer"
	got := names.snapshot(confdir.Snapshot{
		Checks: []events.Definition{early, late},
		Hosts:  []events.HostFile{{Host: "db1", Parents: []string{"gw", "gw/ping", "other"}}},
	})
	if len(got.Checks) != 1 || got.Checks[0].Host != "DB1" || got.Checks[0].Note != "newer" {
		t.Errorf("checks %+v", got.Checks)
	}
	if len(got.Hosts) != 1 || got.Hosts[0].Host != "DB1" || !slices.Equal(got.Hosts[0].Parents, []string{"GW", "GW/ping", "other"}) {
		t.Errorf("hosts %+v", got.Hosts)
	}
}

// A recipient is published with the patterns of its file. They match a host in any spelling.
func TestPatternsMatchAnySpelling(t *testing.T) {
	t.Parallel()
	names := Spelling{}
	names.Add("DB1")
	names.Add("Mail.Example.com")
	ops := events.Recipient{Address: "ops@example.com", Hosts: []string{"db*", "mail.*"}}
	c, err := Compile(Folder{Name: "fra", Snapshot: confdir.Snapshot{Recipients: []events.Recipient{ops}}}, names, Secrets{}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	got := events.Merge([]events.Contribution{c}).Recipient(ops.Address)
	if !slices.Equal(got.Hosts, ops.Hosts) {
		t.Errorf("the patterns are %q", got.Hosts)
	}
	for _, host := range names {
		if !got.Wants(events.Check{Host: host, Test: "ssh"}) {
			t.Errorf("the recipient misses %s", host)
		}
	}
}
