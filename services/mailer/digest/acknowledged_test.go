package digest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

var (
	ackNight = time.Date(2026, 3, 3, 3, 0, 0, 0, time.UTC) // a Tuesday
	backup   = events.Check{Host: "db", Test: "backup"}
)

func acknowledgedAt(check events.Check, at time.Time) Finding {
	opened := events.Outage{Check: check, Opened: at, Votes: []events.NodeVote{{Vote: events.Down, Output: "exit 1"}}}
	return Acknowledged(&opened, events.Remark{By: "ann", Reason: "ticket\n4711", Time: at})
}

func diskFull() map[events.Check]string { return map[events.Check]string{backup: "disk full"} }

// mentions returns when a bulletin names an outage, in the 17 days after its acknowledgement. Each day has other news, too.
func mentions(f Finding, mode events.WarningMode, silencedFor time.Duration) (times []string) {
	var record events.Digest
	for hour := range 17 * 24 {
		now := ackNight.Add(time.Duration(hour) * time.Hour)
		f.CoveredUntil = time.Time{}
		if end := ackNight.Add(silencedFor); end.After(now) {
			f.CoveredUntil = end
		}
		other := Finding{Kind: events.FindingFlaky, Noted: now.Truncate(24 * time.Hour)}
		v := View{Findings: append(Forgotten([]Finding{f}, now), other), Mode: mode, Zone: time.UTC, Now: now, Failing: diskFull}
		var due bool
		record, due, _ = v.Next(record)
		if b, _ := v.Bulletin(record); due && strings.Contains(b.Text, "db/backup  disk full") {
			times = append(times, now.Format("Mon 2 15h"))
		}
	}
	return times
}

func TestWhenAnAcknowledgedOutageIsNews(t *testing.T) {
	t.Parallel()
	plain := acknowledgedAt(backup, ackNight)
	onFriday := acknowledgedAt(backup, ackNight.AddDate(0, 0, 3))
	withEnd := acknowledgedAt(backup, ackNight)
	withEnd.Acknowledgement.Ends = ackNight.AddDate(0, 1, 0)
	for name, c := range map[string]struct {
		got  []string
		want string
	}{
		"after a day, then weekly": {mentions(plain, events.WarningsDaily, 0), "Wed 4 08h, Wed 11 08h, Wed 18 08h"},
		"after the weekend":        {mentions(onFriday, events.WarningsDaily, 0), "Mon 9 08h, Mon 16 08h"},
		"warnings at once":         {mentions(plain, events.WarningsNow, 0), "Wed 4 03h, Wed 11 03h, Wed 18 03h"},
		"after a silence":          {mentions(plain, events.WarningsDaily, 10*24*time.Hour), "Fri 13 08h, Wed 18 08h"},
		"never with an end":        {mentions(withEnd, events.WarningsDaily, 0), ""},
	} {
		if got := strings.Join(c.got, ", "); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestManyForgottenOutagesAreOneBoundedText(t *testing.T) {
	t.Parallel()
	all := []Finding{acknowledgedAt(backup, ackNight)}
	for i := range mostLines + 1 {
		all = append(all, acknowledgedAt(events.Check{Host: fmt.Sprint("www", i), Test: "ssh"}, ackNight))
	}
	now := ackNight.Add(30 * time.Hour)
	v := View{Findings: Forgotten(all, now), Zone: time.UTC, Now: now, Failing: diskFull}
	record, _, _ := v.Next(events.Digest{})
	b, _ := v.Bulletin(record)
	const begins = introduction + `
Acknowledged, and still down:

  db/backup  disk full
      since Tue Mar 3; acknowledged by ann on Tue Mar 3: ticket 4711
  www0/ssh  at first: exit 1
`
	if b.Title != "Warnings: 102 acknowledged outages still down" || !strings.HasPrefix(b.Text, begins) || !strings.HasSuffix(b.Text, "  and 2 more\n") {
		t.Errorf("%s\n%s", b.Title, b.Text)
	}
}
