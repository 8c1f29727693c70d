package fold

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

var t0 = time.Unix(1_000_000, 0)

func host(i int) string { return fmt.Sprintf("api%02d", i) }

// api returns a catalog with a group of 15 hosts, each with health and ssh.
func api() *events.Catalog {
	c := &events.Catalog{Checks: map[events.Check]events.Definition{}, Hosts: map[string]events.HostFile{}, Groups: events.Groups{"api": {}}}
	for i := range 15 {
		c.Hosts[host(i)] = events.HostFile{Groups: []string{"api"}}
		c.Groups["api"][host(i)] = true
		for _, test := range []string{"health", "ssh"} {
			c.Checks[events.Check{Host: host(i), Test: test}] = events.Definition{Group: "api", Interval: events.Millis(time.Minute)}
		}
	}
	return c
}

func down(host, output string) Outage {
	return Outage{Host: host, Test: "health", ID: host, Opened: t0, Output: output}
}

func failed(n int) (all []Outage) {
	for i := range n {
		all = append(all, down(host(i), "status 503"))
	}
	return all
}

func alert(host, name, title string) Outage {
	a := &events.Alert{Title: title, Labels: []events.AlertLabel{{Name: "alertname", Value: name}}}
	return Outage{Host: host, Test: title, Opened: t0, Alert: a, ReportedBy: "prometheus"}
}

// results says that all checks were OK so long after t0. A second node has another status for one check.
func results(after time.Duration, check string, status events.Status) Latest {
	return func(c events.Check) []events.NodeVote {
		votes := []events.NodeVote{{Vote: events.Up, Status: events.OK, Time: t0.Add(after)}}
		if c.String() == check {
			votes = append(votes, events.NodeVote{Vote: status.Vote(), Status: status, Time: t0.Add(after)})
		}
		return votes
	}
}

func TestRowsClaimOnlyWhatWasRun(t *testing.T) {
	const two = "health on 2 of 15 hosts of @api: status 503"
	fresh := results(time.Second, "", "")
	old := failed(2)
	old[0].Opened = t0.Add(-time.Hour)
	taken := failed(3)
	taken[2].Apart = "ann"
	for name, c := range map[string]struct {
		open   []Outage
		latest Latest
		later  time.Duration
		want   string
	}{
		"all hosts":                {open: failed(15), latest: fresh, want: "health on all 15 hosts of @api: status 503; their ssh is OK"},
		"two hosts":                {open: failed(2), latest: fresh, want: two + "; their ssh is OK; the other 13 answered just now"},
		"one host":                 {open: failed(1), latest: fresh, want: "health on api00: status 503"},
		"no results":               {open: failed(2), want: two},
		"results from before":      {open: failed(2), latest: results(-time.Second, "", ""), want: two},
		"one host was down before": {open: old, latest: results(-time.Second, "", ""), want: two},
		"an hour later":            {open: failed(2), latest: fresh, later: time.Hour, want: two + "; their ssh is OK; the other 13 answered after it began"},
		"a third host is suspected": {
			open: failed(2), latest: results(time.Second, "api07/health", events.Fail), want: two + "; their ssh is OK; 12 of the other 13 answered just now",
		},
		"one ssh warns":       {open: failed(2), latest: results(time.Second, "api01/ssh", events.Warning), want: two + "; the other 13 answered just now"},
		"one is acknowledged": {open: taken, want: two + "; health is down on 3 in all\nhealth on api02: status 503"},
		"one differs": {
			open: append(failed(14), down(host(14), "status 500")),
			want: "health on 14 of 15 hosts of @api: status 503; health is down on all 15\nhealth on api14: status 500",
		},
		"two in no group":   {open: []Outage{down("a", "late"), down("b", "late")}, want: "health on a: late\nhealth on b: late"},
		"three in no group": {open: []Outage{down("a", "late"), down("b", "late"), down("c", "late")}, want: "health on 3 hosts: late"},
		"alerts": {
			open: []Outage{alert("a", "Full", "/var"), alert("a", "Full", "/home"), alert("b", "Full", "/var"), alert("c", "Slow", "It is slow")},
			want: "Full on 2 hosts (3 times)\nIt is slow on c",
		},
	} {
		t.Run(name, func(t *testing.T) {
			extents := Measure(api(), c.open, c.latest, t0.Add(time.Minute+c.later))
			var lines []string
			for _, r := range Rows(api(), c.open) {
				lines = append(lines, r.Line(extents))
			}
			if got := strings.Join(lines, "\n"); got != c.want {
				t.Errorf("got\n%s\nwant\n%s", got, c.want)
			}
		})
	}
}

func TestOnlyEqualCausesFold(t *testing.T) {
	for _, c := range []struct{ a, b, want string }{
		{"503 from https://api00/health in 12 ms", "503 from https://API01/health in 130 ms", "503 from … in … ms"},
		{"10.0.0.1:443: refused after 3ms", "10.0.0.22:443: refused after 1.2s", "… refused after …"},
		{"[2001:db8::a]:22 is silent", "[2001:db8::1b]:22 is silent", "… is silent"},
		{"disk is 97% full\n/var", "disk is 100% full\n/home", "disk is … full"},
		{"request 4f9a01bc77 failed", "request 0b1d22e9aa failed", "request … failed"},
		{"status 503", "status 500", ""},
		{"error 1040", "error 1045", ""},
		{"10.0.0.1: refused", "10.0.0.2: timeout", ""},
	} {
		got := ""
		if row := Rows(api(), []Outage{down(host(0), c.a), down(host(1), c.b)})[0]; row.Folded() {
			got = row.Cause()
		}
		if got != c.want {
			t.Errorf("%q and %q: got %q, want %q", c.a, c.b, got, c.want)
		}
	}
}

func TestLimitKeepsWhatDiffers(t *testing.T) {
	open := []Outage{alert("db1", "Connections", "Too many connections")}
	for i := range 15 {
		open = append(open, down(host(i), fmt.Sprint("error ", i)))
	}
	shown, left := Limit(Rows(api(), open), 3, Row.Kind)
	if len(shown) != 3 || len(left) != 13 || shown[2].Where(nil) != "db1" {
		t.Errorf("shown %v, and %d left", shown, len(left))
	}
}

// Whatever plugins print, each outage is in one row, and a row is one line.
func FuzzRows(f *testing.F) {
	f.Add("status 503 in 3 ms", "STATUS 503 in 4 ms\nmore")
	f.Add("", "\xff api01 ::1")
	f.Fuzz(func(t *testing.T, a, b string) {
		var hosts []string
		for _, r := range Rows(api(), []Outage{down(host(1), b), down(host(0), a)}) {
			hosts = append(hosts, r.Hosts()...)
			if strings.ContainsAny(r.Line(nil), "\r\n") {
				t.Errorf("several lines: %q", r.Line(nil))
			}
		}
		if !slices.Equal(hosts, []string{host(0), host(1)}) {
			t.Errorf("hosts %v", hosts)
		}
	})
}
