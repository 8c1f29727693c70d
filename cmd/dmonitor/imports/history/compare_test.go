package history

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports/sqlite"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var noon = time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)

func at(minutes int) time.Time { return noon.Add(time.Duration(minutes) * time.Minute) }

// Each alarm and each outage appears once: reported by both, by one of them, or not comparable.
func TestCompare(t *testing.T) {
	t.Parallel()
	ssh, http, gone := events.Check{Host: "web1", Test: "ssh"}, events.Check{Host: "web1", Test: "http"}, events.Check{Host: "db1", Test: "ssh"}
	names := Names{}
	names.Add("web1/SSH", ssh)
	names.Add("web1/HTTP  proxy", http)
	names.Add("db1/SSH", gone)
	ours := Ours{
		Outages: []Outage{{Check: ssh, From: at(0), To: at(4), Down: []string{"fra", "nyc"}}, {Check: http, From: at(600)}, {Host: "new", Test: "ssh", From: at(0)}},
		Rounds: []events.Round{{Check: http, Started: at(118), Ended: at(118), Votes: []events.NodeVote{
			{Node: "nyc", Vote: events.Up}, {Node: "fra", Vote: events.Down}, {Node: "tok", Vote: events.None},
		}}},
		Periods: func(c events.Check) []events.Summary {
			if c == gone {
				return nil
			}
			return []events.Summary{{Period: events.Hour, Check: c, From: at(180), Up: 1, Nodes: []events.NodeSummary{{Node: "fra", Up: 9}, {Node: "nyc", None: 3}}}}
		},
	}
	for _, c := range []struct {
		rule  string
		alarm Alarm
		want  string
	}{
		{"other tools notify people later", Alarm{Name: "web1/ssh", From: at(10), To: at(11)}, "both web1/ssh"},
		{"an hour later it is another outage", Alarm{Name: "web1/SSH", From: at(60), To: at(61)}, "unknown"},
		{"a host's own alarm belongs to any of its checks", Alarm{Name: "web1", From: at(2)}, "both web1/ssh"},
		{"the votes of a round say who saw it up", Alarm{Name: "web1/HTTP proxy", From: at(120)}, "there nyc / fra"},
		{"without a round the hour does", Alarm{Name: "web1/HTTP proxy", From: at(200)}, "there fra / "},
		{"an outage that goes on matches everything later", Alarm{Name: "web1/HTTP proxy", From: at(9000)}, "both web1/http"},
		{"a check that didn't run can't be compared", Alarm{Name: "db1/SSH", From: at(200)}, "unknown"},
		{"nor one that dmonitor doesn't have", Alarm{Name: "mail/SMTP", From: at(200)}, "unknown"},
	} {
		r := Compare([]Alarm{c.alarm}, names, ours)
		if r.Reported != 2 || r.Others != 1 {
			t.Errorf("%s: %d outages can be compared, %d can't; want 2 and 1", c.rule, r.Reported, r.Others)
		}
		got := ""
		switch {
		case len(r.Both) == 1 && len(r.There)+len(r.Unknown) == 0 && len(r.Here) == 1:
			got = "both " + r.Both[0].Outage.Check.String()
		case len(r.There) == 1 && len(r.Both)+len(r.Unknown) == 0 && len(r.Here) == 2:
			got = "there " + strings.Join(r.There[0].Up, " ") + " / " + strings.Join(r.There[0].Down, " ")
		case len(r.Unknown) == 1 && len(r.Both)+len(r.There) == 0 && len(r.Here) == 2:
			got = "unknown"
		}
		if got != c.want {
			t.Errorf("%s: %q, want %q\n%+v", c.rule, got, c.want, r)
		}
	}
}

// Reminders and further recipients belong to one alarm. Warnings are marked, and acknowledgements are no alarms.
func TestLogs(t *testing.T) {
	t.Parallel()
	nagios := `[1796126400] LOG ROTATION: DAILY
[1796126460] SERVICE ALERT: web1;HTTP;CRITICAL;SOFT;1;refused
[1796126520] SERVICE NOTIFICATION: ann;web1;HTTP;CRITICAL;by-email;refused; or not
[1796126520] SERVICE NOTIFICATION: bob;web1;HTTP;CRITICAL;by-email;refused; or not
[1796126580] SERVICE NOTIFICATION: ann;web1;HTTP;ACKNOWLEDGEMENT (CRITICAL);by-email;refused
[1796130120] SERVICE NOTIFICATION: ann;web1;HTTP;CRITICAL;by-email;refused again
[1796130180] SERVICE NOTIFICATION: ann;web1;HTTP;OK;by-email;fine
[1796130240] HOST NOTIFICATION: ann;db1;DOWN;host-by-email;100% loss
[1796130300] SERVICE NOTIFICATION: ann;web1;Load;WARNING;by-email;load 7
`
	icinga := `[2026-12-01 13:02:00 +0100] information/Notification: Sending 'Problem' notification 'web1!HTTP!mail' for user 'ann'
[2026-12-01 13:32:00 +0100] information/Notification: Sending reminder 'Problem' notification 'web1!HTTP!mail' for user 'ann'
[2026-12-01 14:03:00 +0100] information/Notification: Sending 'Recovery' notification 'web1!HTTP!mail' for user 'ann'
[2026-12-01 14:04:00 +0100] information/Notification: Sending 'Problem' notification 'db1!mail' for user 'ann'
`
	robot := "\"Event\",\"Monitor\",\"Date-Time\",\"Reason\",\"Duration\"\nUp,web1,2026-12-01 13:03:00,OK,1h\nDown,web1,2026-12-01 12:02:00,Timeout,61m\nPaused,web1,2026-12-01 10:00:00,,\n"
	read := map[string]func() ([]Alarm, error){
		"nagios": func() ([]Alarm, error) { return Nagios(strings.NewReader(nagios), noon) },
		"icinga": func() ([]Alarm, error) { return Icinga(strings.NewReader(icinga), noon) },
		"robot":  func() ([]Alarm, error) { return UptimeRobot(strings.NewReader(robot), noon, time.UTC) },
	}
	want := map[string][]Alarm{
		"nagios": {
			{Name: "web1/HTTP", From: at(2), To: at(63), Text: "refused; or not"},
			{Name: "db1", From: at(64), Text: "100% loss"},
			{Name: "web1/Load", From: at(65), Text: "load 7", Warning: true},
		},
		"icinga": {{Name: "web1/HTTP", From: at(2), To: at(63)}, {Name: "db1", From: at(64)}},
		"robot":  {{Name: "web1", From: at(2), To: at(63), Text: "Timeout"}},
	}
	for tool, f := range read {
		got, err := f()
		if diff := cmp.Diff(want[tool], got); err != nil || diff != "" {
			t.Errorf("%s: %v\n%s", tool, err, diff)
		}
	}
	for tool, f := range map[string]func() ([]Alarm, error){
		"nagios": func() ([]Alarm, error) { return Nagios(strings.NewReader(icinga), noon) },
		"icinga": func() ([]Alarm, error) { return Icinga(strings.NewReader(nagios), noon) },
		"robot":  func() ([]Alarm, error) { return UptimeRobot(strings.NewReader(nagios), noon, time.UTC) },
	} {
		if _, err := f(); err == nil {
			t.Errorf("%s accepts the log of another tool", tool)
		}
	}
}

// The database in testdata was written by SQLite. A heartbeat counts if Uptime Kuma notified people of it.
func TestDatabases(t *testing.T) {
	t.Parallel()
	f, err := os.Open("testdata/history.db")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		t.Fatal(err)
	}
	db, err := sqlite.Open(f, info.Size(), nil)
	if err != nil {
		t.Fatal(err)
	}
	kuma, err := Kuma(db, noon)
	if diff := cmp.Diff([]Alarm{{Name: "Website", From: at(2), To: at(63), Text: "timeout"}}, kuma); err != nil || diff != "" {
		t.Errorf("kuma: %v\n%s", err, diff)
	}
	gatus, err := Gatus(db, noon)
	if diff := cmp.Diff([]Alarm{{Name: "core/api", From: at(2), To: at(63)}}, gatus); err != nil || diff != "" {
		t.Errorf("gatus: %v\n%s", err, diff)
	}
}
