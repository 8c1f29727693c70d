package confdir

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// What two files say about a host as a whole is one entry, also where nothing is checked there by this folder.
func TestReadHosts(t *testing.T) {
	t.Parallel()
	got, problems := Read(tree(map[string]string{
		"hosts.d/www/_host":        "address: 192.0.2.7\nparents: [gw, sw1/ping]\nnote: |\n  Rack 4\nrunbook: https://wiki/www\n",
		"hosts.d/www/_maintenance": "daily 04:00 for 10m\n",
		"hosts.d/www/ssh":          "",
		"hosts.d/gw/_maintenance":  "",
		"hosts.d/empty/_host":      "",
	}), Defaults{Zone: "Europe/Berlin"})
	if err := problems.Err(); err != nil {
		t.Fatal(err)
	}
	want := Snapshot{Checks: []events.Definition{check("www", "ssh")}, Hosts: []events.HostFile{
		{Host: "empty", Edited: edited},
		{Host: "gw", Planned: edited},
		{
			Host: "www", Address: "192.0.2.7", Parents: []string{"gw", "sw1/ping"}, Note: "Rack 4", Runbook: "https://wiki/www", Edited: edited,
			Planned: edited, Windows: []events.Window{{Days: events.Weekdays(), At: "04:00", For: 600_000_000_000, Lasts: true, Zone: "Europe/Berlin"}},
		},
	}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

// Of a host whose _host is bad nobody knows the address: its checks stay as they were, and a new one has to wait. A bad
// _maintenance holds up nothing but itself.
func TestKeepHosts(t *testing.T) {
	t.Parallel()
	was, problems := Read(tree(map[string]string{
		"hosts.d/a/_host": "address: 192.0.2.7\n", "hosts.d/a/_maintenance": "daily 04:00 for 10m\n", "hosts.d/a/ssh": "",
		"hosts.d/b/_maintenance": "daily 05:00 for 10m\n", "hosts.d/b/ssh": "", "hosts.d/c/_host": "",
	}), Defaults{})
	if err := problems.Err(); err != nil {
		t.Fatal(err)
	}
	fresh, problems := Read(tree(map[string]string{
		"hosts.d/a/_host": "addrss: 192.0.2.8\n", "hosts.d/a/_maintenance": "daily 06:00 for 10m\n", "hosts.d/a/ssh": "interval: 5m\n", "hosts.d/a/ping": "",
		"hosts.d/b/_maintenance": "never\n", "hosts.d/b/ssh": "interval: 5m\n",
	}), Defaults{})
	if len(problems) != 2 {
		t.Fatal(problems.Err())
	}
	kept := Keep(was, fresh, problems)
	a, b := kept.Hosts[0], kept.Hosts[1]
	if len(kept.Hosts) != 2 || a.Address != "192.0.2.7" || a.Windows[0].At != "06:00" || b.Windows[0].At != "05:00" {
		t.Errorf("hosts: %+v", kept.Hosts)
	}
	var checks []string
	for _, d := range kept.Checks {
		checks = append(checks, d.Check.String()+" "+Duration(d.Interval.Duration()))
	}
	if diff := cmp.Diff([]string{"a/ssh 1m", "b/ssh 5m"}, checks); diff != "" {
		t.Errorf("checks: -want +got:\n%s", diff)
	}
	if len(Keep(Snapshot{}, fresh, problems).Checks) != 1 {
		t.Error("a host is watched whose address nobody knows")
	}
}

// Hosts that are behind each other are named, each circle once.
func TestCircles(t *testing.T) {
	t.Parallel()
	behind := func(host string, parents ...string) events.HostFile {
		return events.HostFile{Host: host, Parents: parents}
	}
	s := Snapshot{Hosts: []events.HostFile{
		behind("a", "b"), behind("b", "gw", "c/ping"), behind("c", "a/ssh", "gw"), behind("d", "a", "gw"), behind("e", "f"), behind("f", "e"),
	}}
	want := `hosts.d/c/_host: parents: a is behind b is behind c is behind a; remove one of these parents
hosts.d/f/_host: parents: e is behind f is behind e; remove one of these parents`
	if diff := cmp.Diff(want, s.Circles().Err().Error()); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	if p := (Snapshot{Hosts: s.Hosts[1:2]}).Circles(); len(p) > 0 {
		t.Error(p)
	}
}

// FuzzHostFile: whatever a host's file holds, the reader neither fails nor lets through what the bus refuses.
func FuzzHostFile(f *testing.F) {
	seeds(f, "host")
	f.Add([]byte("address: 192.0.2.7\nparents: [gw, sw1/ping]\nnote: a\nrunbook: https://wiki/www\n"))
	f.Add([]byte("parents: [\"@web\", '@routers/ping']\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		h, problems := parseHost("f", data, "www.example.com", edited)
		sound(t, problems, data)
		h = Snapshot{Hosts: []events.HostFile{h}}.ExpandParents().Hosts[0]
		if err := h.Validate(); err != nil && len(problems) == 0 {
			t.Errorf("accepted, but: %v", err)
		}
	})
}
