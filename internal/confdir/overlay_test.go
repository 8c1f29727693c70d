package confdir

import (
	"maps"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// With returns what a real copy of the files has, also if this node's files are only known from the bus.
func TestWith(t *testing.T) {
	t.Parallel()
	before := map[string]string{
		"hosts.d/db1/ping": "", "hosts.d/db1/ssh": "interval: 5m", "hosts.d/db1/_host": "address: 192.0.2.1", "hosts.d/db1/_maintenance": "mon 02:00 for 1h",
		"hosts.d/db2/ssh": "off: true", "groups.d/web/hosts": "a\nb", "groups.d/web/ping": "", "groups.d/web/https": "args: [-H, $HOST]", "groups.d/all/hosts": "a", "groups.d/all/smtp": "",
		"groups.d/web/_host": "note: web",
	}
	copied := map[string]string{
		"hosts.d/db1/ssh": "interval: 1m", "hosts.d/db1/_maintenance": "tue 02:00 for 1h", "hosts.d/db2/ssh": "", "hosts.d/db2/_host": "note: new", "hosts.d/new/http": "",
		"hosts.d/a/https": "off: true", "groups.d/web/ping": "interval: 2m", "groups.d/dns/hosts": "ns1", "groups.d/dns/dns": "", "groups.d/all/hosts": "b",
	}
	after := maps.Clone(before)
	maps.Copy(after, copied)
	read := func(files map[string]string) Snapshot {
		s, problems := Read(tree(files), Defaults{})
		if len(problems) > 0 {
			t.Fatal(problems)
		}
		return s
	}
	want, old, added := read(after), read(before), read(copied)
	stored := Stored(events.Contribution{Checks: old.Checks, Hosts: old.Hosts, Off: old.Off, Lists: old.Lists()})
	for name, was := range map[string]Snapshot{"files": old, "bus": stored} {
		got := was.With(added)
		if diff := cmp.Diff(want.Catalog("fra"), got.Catalog("fra")); diff != "" {
			t.Errorf("%s: -want +got:\n%s", name, diff)
		}
	}
}
