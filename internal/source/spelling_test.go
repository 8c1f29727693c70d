package source

import (
	"slices"
	"strings"
	"testing"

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

// A recipient gets the same patterns as on a node of format 3, so equal files are no conflict during an upgrade.
func TestPatternsForOldNodes(t *testing.T) {
	t.Parallel()
	names := Spelling{}
	for _, h := range []string{"DB1", "DB2", "web1", "Mail.Example.com"} {
		names.Add(h)
	}
	for _, tc := range []struct{ name, hosts, want string }{
		{"nothing to add", "web*", "web*"},
		{"capitals", "db*", "db* DB*"},
		{"small letters", "WEB?", "WEB? web?"},
		{"neither", "mail.*", "mail.* Mail.Example.com"},
		{"everything", "", ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			r := events.Recipient{Address: "ops@example.com", Hosts: strings.Fields(tc.hosts), Tests: []string{"ssh"}}
			once := names.forOldNodes(r)
			if got := strings.Join(once.Hosts, " "); got != tc.want {
				t.Errorf("%q, want %q", got, tc.want)
			}
			if twice := names.forOldNodes(once); !slices.Equal(once.Hosts, twice.Hosts) {
				t.Errorf("the second time: %q", twice.Hosts)
			}
		})
	}
}
