package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// stocked returns an inventory of so many checks on two nodes: the first is DOWN, the second has a warning and is silenced, and all others
// are OK.
func stocked(n int, now time.Time) *inventory {
	own := events.Contribution{Node: "tokyo", Time: now, Recipients: []events.Recipient{{Address: "ops@example.com"}, {Address: "ntfy/oncall"}, {Address: "ann@example.com"}}}
	for i := range n {
		d := events.Definition{Host: fmt.Sprintf("www%05d.example.com", i), Test: "https", Plugin: "https", Interval: events.Millis(time.Minute), Agree: 1, Edited: now}
		if i%2 == 1 {
			d.Group = "web"
			own.Hosts = append(own.Hosts, events.HostFile{Host: d.Host, Groups: []string{"web"}})
		}
		own.Checks = append(own.Checks, d)
	}
	known := view.Known{Catalog: events.Merge([]events.Contribution{own, {Node: "fra", Time: now}}), Several: true}
	down := own.Checks[0].Check
	for k, d := range own.Checks {
		status := events.OK
		if k == 1 {
			status = events.Warning
		}
		known.Results = append(known.Results, bus.Arrived{Time: now, Check: d.Check, Node: "tokyo", Site: "tokyo", Status: status})
	}
	known.Last = map[events.Check]bus.Committed{down: {Outage: events.Outage{Outage: "1", Check: down, Event: events.Opened, Opened: now, Time: now}}}
	known.Nodes = []events.Presence{{Node: "tokyo", Site: "tokyo", Plugins: []string{"https"}}}
	silences := []events.Silence{{ID: "s", Pattern: "www00001.*", From: now.Add(-time.Hour), Until: now.Add(time.Hour)}}
	return &inventory{Inventory: view.InventoryOf(&known, silences, now)}
}

// The list begins with what is wrong, fits into 80 columns, and ends with the number of checks.
func TestChecksList(t *testing.T) {
	t.Parallel()
	now := time.Now()
	i := stocked(4, now)
	rows := i.Checks("", now)
	var out strings.Builder
	i.print(&out, narrowest, rows, i.Count(rows, now))
	want := `STATE              CHECK                       FILE IN             NOTIFIED
DOWN               www00000.example.com/https  tokyo:hosts.d       ann@example.com +2
warning, silenced  www00001.example.com/https  tokyo:groups.d/web  ann@example.com +2
OK                 www00002.example.com/https  tokyo:hosts.d       ann@example.com +2
OK                 www00003.example.com/https  tokyo:groups.d/web  ann@example.com +2

4 checks: 1 DOWN, 2 OK, 1 warning
Every setting of a check: dmonitor checks www00000.example.com/https
`
	if diff := cmp.Diff(want, out.String()); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	out.Reset()
	i.print(&out, 0, i.Checks("@web", now), "")
	if text := out.String(); strings.Contains(text, "+2") || !strings.Contains(text, "ann@example.com, ntfy/oncall, ops@example.com") {
		t.Errorf("a pipe gets less than everything:\n%s", text)
	}
}

// A check that was made by the API has no file, and a paused one is listed last.
func TestStoredChecksInList(t *testing.T) {
	t.Parallel()
	now, runs := time.Now(), events.Definition{Host: "www", Test: "ssh"}
	stored := events.Contribution{Node: events.StoreName, Checks: []events.Definition{runs}, Paused: []events.Pause{{Host: "db1", Test: "ssh"}}}
	k := view.Known{Catalog: events.Merge([]events.Contribution{stored}), Nodes: []events.Presence{{Node: "tokyo"}}}
	i := inventory{Inventory: view.InventoryOf(&k, nil, now)}
	var out strings.Builder
	rows := i.Checks("", now)
	i.print(&out, 0, rows, i.Count(rows, now))
	if want := `(?s)www/ssh +\(page or API\).*\npaused +db1/ssh +\(page or API\).*\n2 checks: .*, 1 paused\n`; !regexp.MustCompile(want).MatchString(out.String()) {
		t.Error(&out)
	}
}

// Recipients that don't fit are counted.
func TestFitting(t *testing.T) {
	t.Parallel()
	all := []string{"ann@example.com", "bob@example.com", "carol@example.com"}
	for room, want := range map[int]string{
		80: "ann@example.com, bob@example.com, carol@example.com", 50: "ann@example.com, bob@example.com and 1 more", 30: "ann@example.com +2", 3: "ann@example.com +2",
	} {
		if got := fitting(all, room); got != want {
			t.Errorf("%d: %q, want %q", room, got, want)
		}
	}
	if got := fitting(nil, 80); got != "NOBODY" {
		t.Error(got)
	}
}

// Who misspells a name learns which check was meant.
func TestOtherChecks(t *testing.T) {
	t.Parallel()
	c := events.Catalog{Checks: map[events.Check]events.Definition{{Host: "DB1.example.com", Test: "ssh"}: {}, {Host: "DB1.example.com", Test: "ping"}: {}, {Host: "www.example.com", Test: "https"}: {}}}
	for pattern, want := range map[string]string{
		"db1.example.com/shs": "did you mean DB1.example.com/ssh?", "db1.exmaple.com/ssh": "did you mean DB1.example.com/ssh?", "ww.example.com": "did you mean www.example.com?",
		"db1.example.com/postgres": "db1.example.com has ping, ssh; to add a check: dmonitor add db1.example.com postgres",
		"mail/smtp":                "to add one: dmonitor add mail smtp", "example": "dmonitor checks '*example*'", "mail.*": "patterns are 'www.*'", "@mail": "patterns are 'www.*'",
	} {
		if got := otherChecks(c, pattern); !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", pattern, got, want)
		}
	}
}

// Each setting names the line that sets it, or where its default comes from. Of another node's files, the lines are not known.
func TestSettingsOf(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for name, text := range map[string]string{
		"hosts.d/db1/ssh":          "# the usual\nnote: |\n  Call Bob.\n  He knows.\n\ninterval: 5s\nsites: 4\n",
		"hosts.d/db1/ping":         "args: [-p, '5 4']\ntarget: 99.9%\n",
		"hosts.d/db1/_host":        "parents: gw\naddress: 192.0.2.7\n",
		"hosts.d/db1/_maintenance": "# new office\n\nsat 22:00 for 48h  moving\n",
	} {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	s, problems := confdir.Read(os.DirFS(dir), confdir.Defaults{Agree: 3})
	if len(problems) > 0 {
		t.Fatal(problems.Err())
	}
	catalog := events.Merge([]events.Contribution{{Node: "tokyo", Checks: s.Checks, Hosts: s.Hosts, Time: time.Now()}})
	here := func(file string, edited time.Time) (map[string]int, bool) {
		return confdir.Lines(os.DirFS(dir), file, edited)
	}
	elsewhere := func(string, time.Time) (map[string]int, bool) { return nil, false }
	write := func(test string, lines linesIn) string {
		var out strings.Builder
		for _, s := range settingsOf(catalog, events.Check{Host: "db1", Test: test}, lines) {
			fmt.Fprintf(&out, "%s = %q: %s:%d\n", s.Name, s.Value, s.Source, s.Line)
		}
		return out.String()
	}
	for _, c := range []struct {
		name, got, want string
	}{
		{"ssh", write("ssh", here), `plugin = "ssh": default:0
args = "192.0.2.7": hosts.d/db1/_host:2
interval = "5s": hosts.d/db1/ssh:6
timeout = "5s": no longer than the interval:0
agree = "3": DMONITOR_AGREE on tokyo:0
nodes = "all": default:0
sites = "4": hosts.d/db1/ssh:7
recipients = "as alert.d says": default:0
remind = "4h": default:0
retries = "2 for most included plugins, else 0": default:0
note = "Call Bob.\nHe knows.": hosts.d/db1/ssh:2
address = "192.0.2.7": hosts.d/db1/_host:2
parents = "gw": hosts.d/db1/_host:1
maintenance = "sat 22:00 UTC for 48h: moving": hosts.d/db1/_maintenance:3
`},
		{"ping elsewhere", write("ping", elsewhere), `plugin = "ping": default:0
args = "-p '5 4'": tokyo:hosts.d/db1/ping:0
interval = "1m": default:0
timeout = "10s": default:0
agree = "3": tokyo:hosts.d/db1/ping, or DMONITOR_AGREE there:0
nodes = "all": default:0
sites = "all": default:0
recipients = "as alert.d says": default:0
remind = "4h": default:0
retries = "2 for most included plugins, else 0": default:0
target = "99.9%": tokyo:hosts.d/db1/ping:0
address = "192.0.2.7": tokyo:hosts.d/db1/_host:0
parents = "gw": tokyo:hosts.d/db1/_host:0
maintenance = "sat 22:00 UTC for 48h: moving": hosts.d/db1/_maintenance:0
`},
	} {
		if diff := cmp.Diff(c.want, c.got); diff != "" {
			t.Errorf("%s: -want +got:\n%s", c.name, diff)
		}
	}
}

// BenchmarkChecksList lists 100,000 checks.
func BenchmarkChecksList(b *testing.B) {
	now := time.Now()
	i := stocked(100_000, now)
	for b.Loop() {
		var out strings.Builder
		rows := i.Checks("", now)
		i.print(&out, narrowest, rows, i.Count(rows, now))
		if n := strings.Count(out.String(), "\n"); n < 100_000 || !utf8.ValidString(out.String()) {
			b.Fatal(n)
		}
	}
}

func TestSettingsThatFollowTheSites(t *testing.T) {
	t.Parallel()
	nas, www := events.Check{Host: "nas.lan", Test: "ssh"}, events.Check{Host: "www", Test: "ssh"}
	cat := events.Merge([]events.Contribution{{
		Node:    "home",
		Checks:  []events.Definition{{Check: nas, Agree: 2}, {Check: www, Agree: 2, AutoAgree: true}},
		Cluster: &events.Cluster{CheckFrom: []events.CheckFrom{{Hosts: []string{"*.lan"}, Nodes: []string{"home"}}}},
		Known:   []events.KnownNode{{Node: "home", Site: "home"}},
	}})
	for check, want := range map[events.Check]string{
		nas: "{agree 1 check_from leaves one site, which decides alone 0} {nodes home check_from in cluster.yaml 0}",
		www: "{agree 1 auto: one site runs this check, and decides alone 0} {nodes all default 0}",
	} {
		got := fmt.Sprint(settingsOf(cat, check, func(string, time.Time) (map[string]int, bool) { return nil, false }))
		if !strings.Contains(got, want) {
			t.Errorf("%s: %s", check, got)
		}
	}
}
