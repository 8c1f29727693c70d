package digest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func berlin(t *testing.T) *time.Location {
	t.Helper()
	zone, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	return zone
}

// TestMoment: a digest belongs to 08:00 of a working day, also when the clocks change.
func TestMoment(t *testing.T) {
	t.Parallel()
	zone := berlin(t)
	for now, want := range map[string]string{
		"2027-03-26 07:59": "none, Fri 08:00 +0100", // Friday before the clocks go forward
		"2027-03-26 08:00": "Fri 08:00 +0100, Mon 08:00 +0200",
		"2027-03-27 09:00": "none, Mon 08:00 +0200",
		"2027-03-28 23:00": "none, Mon 08:00 +0200",
		"2027-03-29 23:00": "Mon 08:00 +0200, Tue 08:00 +0200",
		"2026-10-25 02:30": "none, Mon 08:00 +0100", // an hour that comes twice
	} {
		at, err := time.ParseInLocation("2006-01-02 15:04", now, zone)
		if err != nil {
			t.Fatal(err)
		}
		today, next := Moment(at.UTC(), 8, zone)
		got := "none"
		if !today.IsZero() {
			got = today.Format("Mon 15:04 -0700")
		}
		if got += ", " + next.Format("Mon 15:04 -0700"); got != want {
			t.Errorf("%s: %s, want %s", now, got, want)
		}
	}
}

func TestWrite(t *testing.T) {
	t.Parallel()
	zone := berlin(t)
	monday := time.Date(2026, 12, 7, 8, 0, 0, 0, zone)
	friday := monday.AddDate(0, 0, -3)
	find := func(kind events.FindingKind, check, text string, noted time.Time) Finding {
		host, test, _ := strings.Cut(check, "/")
		return Finding{
			Kind: kind, Host: host, Test: test, Since: noted.Add(-30 * time.Minute), Noted: noted, Output: text, Texts: []string{strings.Trim(text, "0123456789%")},
		}
	}
	var all []Finding
	for i := range 12 {
		all = append(all, find(events.FindingWarning, fmt.Sprintf("www%02d/https", i), "certificate expires in 13 days", monday.Add(-time.Hour)))
	}
	old := find(events.FindingWarning, "db1/disk", "disk 81%", friday.AddDate(0, 0, -9))
	old.Now = "disk 93%"
	cert := find(events.FindingWarning, "mail/smtps", "certificate expires in 9 days", friday.AddDate(0, 0, -2))
	partial := find(events.FindingPartial, "gw/ping", "timeout", monday.Add(-30*time.Hour))
	partial.Ended = partial.Noted.Add(time.Hour)
	partial.Votes = []events.NodeVote{{Node: "fra", Vote: events.Down, Output: "timeout"}, {Node: "nyc", Vote: events.Up, Output: "OK 12 ms"}}
	over := find(events.FindingWarning, "db2/disk", "disk 81%", monday.Add(-time.Hour))
	over.Ended = monday
	later := find(events.FindingWarning, "db3/disk", "disk 81%", monday.Add(time.Hour))
	all = append(all, old, cert, partial, over, later)

	title, text := Write(all, friday, monday, zone, false)
	if want := "Warnings: 12 new, 2 continue, 1 down for one node only"; title != want {
		t.Errorf("title %q, want %q", title, want)
	}
	want := `Nobody has to get up for these, but somebody should look at them.

New warnings:

  The same https warning on 12 hosts: certificate expires in 13 days
      www00, www01, www02, www03, www04 and 7 more; since Mon Dec 7

Also expires soon:

  mail/smtps  certificate expires in 9 days
      since Wed Dec 2

Other warnings that continue:

  db1/disk  disk 93%
      since Wed Nov 25

Down for one node only, which is no outage:

  gw/ping  since Dec 6 01:30 CET, until Dec 6 03:00 CET
      fra reports DOWN  timeout
      nyc reports UP  OK 12 ms
`
	if text != want {
		t.Errorf("got\n%s", text)
	}
	if title, _ := Write([]Finding{old, cert, over, later}, friday, monday, zone, false); title != "" {
		t.Errorf("nothing is new, but it says %q", title)
	}
	if title, text := Write(all, monday, monday.Add(2*time.Hour), zone, true); title != "Warning: db3/disk" || strings.Contains(text, "www") {
		t.Errorf("only what is new: %q\n%s", title, text)
	}
}

func TestWarningsThatDifferOnlyInNumbersShareALine(t *testing.T) {
	t.Parallel()
	full := func(host, output string) Finding {
		return Finding{Host: host, Test: "disk", Output: output, Texts: []string{"disk full"}}
	}
	if lines := group([]Finding{full("db", "disk 91% full"), full("www", "disk 95% full")}); len(lines) != 1 {
		t.Errorf("%d lines", len(lines))
	}
}

func TestOnlyTheSameCertificateSharesALine(t *testing.T) {
	t.Parallel()
	due := func(output string) Finding {
		return Finding{Output: output, Texts: []string{"certificate of expire in day"}}
	}
	shop := due("certificate of shop expires in 9 days (2027-01-10); 200 in 12 ms")
	for other, want := range map[string]int{
		"certificate of shop expires in 9 days (2027-01-10); 200 in 15 ms": 1,
		"certificate of blog expires in 9 days (2027-01-10); 200 in 12 ms": 2,
		"certificate of shop expires in 9 days (2027-01-11); 200 in 12 ms": 2,
	} {
		if got := len(group([]Finding{shop, due(other)})); got != want {
			t.Errorf("with %q: %d lines, want %d", other, got, want)
		}
	}
}
