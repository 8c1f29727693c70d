package events_test

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A pattern matches some or all tests of hosts, with globs in both parts. Ambiguous patterns are invalid.
func TestPatterns(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		pattern string
		check   string
		want    bool
	}{
		{"www.example.com/ssh", "www.example.com/ssh", true},
		{"www.example.com/ssh", "www.example.com/http", false},
		{"www.example.com", "www.example.com/http", true},
		{"www.*", "www.example.com/http", true},
		{"*/ssh", "db.example.com/ssh", true},
		{"*/ssh", "db.example.com/http", false},
		{"*", "db.example.com/http", true},
	} {
		check, err := events.ParseCheck(c.check)
		if err != nil {
			t.Fatal(err)
		}
		if err := events.ValidatePattern(c.pattern); err != nil {
			t.Errorf("%s: %v", c.pattern, err)
		}
		if got := events.MatchPattern(c.pattern, check); got != c.want {
			t.Errorf("%s means %s: %t", c.pattern, c.check, got)
		}
	}
	for _, bad := range []string{"", "/ssh", "www/", "a/b/c", "a b", "[", "a/[", "a\x00", strings.Repeat("a", 5000)} {
		if events.ValidatePattern(bad) == nil {
			t.Errorf("%q is accepted", bad)
		}
	}
}

// A silence includes its first moment, but not its last.
func TestSilenceCovers(t *testing.T) {
	t.Parallel()
	s := sampleSilence()
	for at, want := range map[time.Time]bool{
		s.From.Add(-1): false, s.From: true, s.Until.Add(-1): true, s.Until: false,
	} {
		if events.Groups(nil).Silenced(s, ssh, at) != want {
			t.Errorf("at %v: want %t", at, want)
		}
	}
	if events.Groups(nil).Silenced(s, events.Check{Host: "other", Test: "ssh"}, s.From) {
		t.Error("another host is silenced")
	}
}

// Case never counts in host names, but it does in names of tests.
func TestCaseOfHosts(t *testing.T) {
	t.Parallel()
	db := events.Check{Host: "DB1", Test: "ping"}
	for _, pattern := range []string{"db*", "DB1", "dB[0-9]", "db1/ping", "*/ping"} {
		if !events.MatchPattern(pattern, db) {
			t.Errorf("%s doesn't match %s", pattern, db)
		}
	}
	if events.MatchPattern("db1/PING", db) {
		t.Error("case doesn't count in the name of a test")
	}
	if r := (events.Recipient{Hosts: []string{"db*"}}); !r.Wants(db) {
		t.Error("the recipient of db* isn't notified of DB1")
	}
	if events.ValidateParent("DB1", "db1/ssh") == nil {
		t.Error("a host is its own parent")
	}
	catalog := events.Merge([]events.Contribution{{Node: "a", Checks: []events.Definition{{Check: db}}}})
	if got, ok := catalog.Spelled(events.Check{Host: "db1", Test: "ping"}); !ok || got != db {
		t.Errorf("spelled %s, %t", got, ok)
	}
	if got, ok := catalog.Spelled(events.Check{Host: "db2", Test: "ping"}); ok || got.Host != "db2" {
		t.Errorf("unknown: %s, %t", got, ok)
	}
}

// A recurring window follows the local clock: it begins at 02:00 in Berlin in summer and in winter. It can include midnight and last
// longer than a day.
func TestWindowCovers(t *testing.T) {
	t.Parallel()
	utc := func(s string) time.Time {
		at, err := time.Parse("2006-01-02 15:04", s)
		if err != nil {
			t.Fatal(err)
		}
		return at
	}
	berlin := events.Window{Days: []string{"sun"}, At: "02:00", For: events.Millis(time.Hour), Zone: "Europe/Berlin"}
	night := events.Window{Days: []string{"sat"}, At: "23:00", For: events.Millis(2 * time.Hour)}
	long := events.Window{Days: []string{"fri"}, At: "18:00", For: events.Millis(60 * time.Hour)}
	six := events.Window{Days: []string{"sat"}, At: "22:00", For: events.Millis(8 * time.Hour), Zone: "Europe/Berlin"}
	santiago := events.Window{Days: []string{"sun"}, At: "00:00", For: events.Millis(4 * time.Hour), Zone: "America/Santiago"}
	lasts := events.Window{Days: []string{"sat", "sun"}, At: "02:30", For: events.Millis(90 * time.Minute), Zone: "Europe/Berlin", Lasts: true}
	once := events.Window{From: utc("2026-12-24 22:00"), Until: utc("2026-12-25 02:00")}
	for _, c := range []struct {
		name  string
		w     events.Window
		at    string
		until string // empty: it isn't covered
	}{
		{"winter", berlin, "2026-12-20 01:30", "2026-12-20 02:00"},
		{"winter, too late", berlin, "2026-12-20 02:00", ""},
		{"summer", berlin, "2026-07-19 00:30", "2026-07-19 01:00"},
		{"summer, as if it were winter", berlin, "2026-07-19 01:30", ""},
		{"another day", berlin, "2026-12-21 01:30", ""},
		{"before midnight", night, "2026-12-19 23:30", "2026-12-20 01:00"},
		{"after midnight", night, "2026-12-20 00:30", "2026-12-20 01:00"},
		{"the night before", night, "2026-12-19 00:30", ""},
		{"a weekend", long, "2026-12-21 05:59", "2026-12-21 06:00"},
		{"after the weekend", long, "2026-12-21 06:00", ""},
		{"to six in the night in which an hour is missing", six, "2026-03-29 03:59", "2026-03-29 04:00"},
		{"to six in the night that has an hour more", six, "2026-10-25 04:59", "2026-10-25 05:00"},
		{"at a midnight that there isn't", santiago, "2026-09-06 06:30", "2026-09-06 07:00"},
		{"not on the day before it", santiago, "2026-09-05 07:30", ""},
		{"in an hour that there isn't, it begins when the clocks change", berlin, "2026-03-29 01:00", "2026-03-29 02:00"},
		{"and not before", berlin, "2026-03-29 00:59", ""},
		{"in an hour that there is twice", berlin, "2026-10-25 00:00", "2026-10-25 02:00"},
		{"and it is over when the clock shows so", berlin, "2026-10-25 02:00", ""},
		{"for 90 minutes from 02:30", lasts, "2026-03-28 01:30", "2026-03-28 03:00"},
		{"that long on the day when the clocks go forward, too", lasts, "2026-03-29 01:00", "2026-03-29 02:30"},
		{"once", once, "2026-12-24 22:00", "2026-12-25 02:00"},
		{"once, over", once, "2026-12-25 02:00", ""},
	} {
		if err := c.w.Validate(); err != nil {
			t.Errorf("%s: %v", c.name, err)
		}
		until, ok := c.w.Covers(utc(c.at))
		if ok != (c.until != "") || ok && !until.Equal(utc(c.until)) {
			t.Errorf("%s: until %v, %t; want %q", c.name, until, ok, c.until)
		}
	}
}

// If two nodes have settings of a host, the newest edit of each of its two files wins, whatever the order of the nodes. So a window that is
// added on another node doesn't remove the address.
func TestHostsMerge(t *testing.T) {
	t.Parallel()
	old, newer := sampleHosts()[0], events.HostFile{Host: "www.example.com", Note: "moved", Edited: at(0)}
	a, b := events.Contribution{Node: "a", Hosts: []events.HostFile{old}}, events.Contribution{Node: "b", Hosts: []events.HostFile{newer}}
	for _, order := range [][]events.Contribution{{a, b}, {b, a}} {
		got := events.Merge(order).Hosts["www.example.com"]
		if got.Note != "moved" || got.From != "b" || len(got.Parents) != 0 || len(got.Windows) != 2 || !got.Planned.Equal(old.Planned) {
			t.Errorf("%+v", got)
		}
	}
	b.Hosts = []events.HostFile{{Host: "www.example.com", Planned: at(0), PlannedGroup: old.PlannedGroup}}
	for _, order := range [][]events.Contribution{{a, b}, {b, a}} {
		if got := events.Merge(order).Hosts["www.example.com"]; got.Address != old.Address || got.From != "a" || len(got.Windows) != 0 {
			t.Errorf("%+v", got)
		}
	}
	cat := events.Merge([]events.Contribution{a})
	if w, until, ok := cat.Maintenance("www.example.com", at(9*time.Hour)); !ok || w.Because != "new kernel" || !until.Equal(at(10*time.Hour)) {
		t.Errorf("%+v until %v, %t", w, until, ok)
	}
	if _, _, ok := cat.Maintenance("www.example.com", at(7*time.Hour)); ok {
		t.Error("there is maintenance before it begins")
	}
}

// Plugins get the address of the host, whichever node has set it, unless the check has arguments of its own.
func TestAddress(t *testing.T) {
	t.Parallel()
	bare, own := *sampleContribution(), *sampleContribution()
	bare.Checks, bare.Hosts = []events.Definition{{Check: ssh}}, nil
	own.Checks, own.Hosts = []events.Definition{{Check: ssh, Args: []string{"-p", "22", "www.example.com"}}}, nil
	said := events.Contribution{Node: "z", Hosts: sampleHosts()}
	for want, c := range map[string]events.Contribution{"192.0.2.7": bare, "-p 22 www.example.com": own} {
		cat := events.Merge([]events.Contribution{c, said})
		if got := strings.Join(cat.Checks[ssh].Args, " "); got != want || len(cat.Conflicts) != 0 {
			t.Errorf("%q, want %q; conflicts %v", got, want, cat.Conflicts)
		}
	}
	if got := events.Merge([]events.Contribution{bare}).Checks[ssh].Args; got != nil {
		t.Errorf("without an address: %q", got)
	}
}

// Each invalid setting of a host has an error that explains it.
func TestHostFileRefuses(t *testing.T) {
	t.Parallel()
	for want, change := range map[string]func(*events.HostFile){
		"host name":            func(h *events.HostFile) { h.Host = "../x" },
		"address":              func(h *events.HostFile) { h.Address = "-rf" },
		"is the host itself":   func(h *events.HostFile) { h.Parents = []string{"www.example.com/ping"} },
		"parents":              func(h *events.HostFile) { h.Parents = []string{"a b"} },
		"runbook":              func(h *events.HostFile) { h.Runbook = "javascript:alert(1)" },
		"the earlier first":    func(h *events.HostFile) { h.Windows[0].Until = h.Windows[0].From },
		"want a time of day":   func(h *events.HostFile) { h.Windows[1].At = "25:00" },
		"want one of sun, mon": func(h *events.HostFile) { h.Windows[1].Days = []string{"sunday"} },
		"zone":                 func(h *events.HostFile) { h.Windows[1].Zone = "Local" },
		"need days":            func(h *events.HostFile) { h.Windows[0].At = "02:00" },
	} {
		h := sampleHosts()[0]
		change(&h)
		if err := h.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: want %q", err, want)
		}
	}
}
