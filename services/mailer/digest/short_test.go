package digest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// shortNight is a Tuesday, hours before the digest.
var shortNight = time.Date(2026, 3, 3, 3, 0, 0, 0, time.UTC)

func addShort(s *ShortOutages, host string, opened time.Time, lasted time.Duration) {
	o := events.Outage{Outage: fmt.Sprint(host, opened), Host: host, Test: "ssh", Event: events.Closed, Opened: opened, Time: opened.Add(lasted)}
	s.Remark(events.Remark{Outage: o.Outage, Check: o.Check, Kind: events.Suppressed, Event: events.Closed, Cause: events.ByFor, Time: o.Time})
	s.Event(&o)
}

func TestShortOutagesAreInOneDigest(t *testing.T) {
	var s ShortOutages
	addShort(&s, "db", shortNight, 5*time.Second)
	for _, later := range []time.Duration{0, time.Minute, time.Hour, time.Hour} {
		addShort(&s, "www", shortNight.Add(later), 40*time.Second-later/360)
	}
	s.Remark(events.Remark{Outage: "waits", Kind: events.Suppressed, Event: events.Opened, Cause: events.ByFor, Time: shortNight})
	v := View{Zone: time.UTC, TextZone: time.FixedZone("CET", 3600), Now: shortNight.Add(2 * time.Hour), Short: s.Recent(shortNight)}
	if _, due, _ := v.Next(events.Digest{}); due {
		t.Error("a digest is due at night")
	}
	v.Now = shortNight.Add(12 * time.Hour)
	d, due, _ := v.Next(events.Digest{})
	b, ok := v.Bulletin(d)
	const lines = "  www/ssh  down 3 times, for up to 40 s; last on Mar 3 05:00 CET\n  db/ssh  down for 5 s, on Mar 3 04:00 CET\n"
	if !due || !ok || b.Title != "Warnings: 4 short outages" || !strings.HasSuffix(b.Text, lines) {
		t.Errorf("due: %v\n%s\n%s", due, b.Title, b.Text)
	}
	v.Now = v.Now.Add(24 * time.Hour)
	if _, due, _ := v.Next(d); due {
		t.Error("they are in the next digest, too")
	}
	if left := s.Recent(shortNight.Add(ShortKept + time.Hour)); len(left) != 1 {
		t.Errorf("%d outages are remembered, want the last one", len(left))
	}
}

func TestShortOutagesAreOnlyForTheirDigestsReaders(t *testing.T) {
	for name, change := range map[string]func(*View){
		"warnings at once": func(v *View) { v.Mode = events.WarningsNow },
		"not for this check": func(v *View) {
			for i := range v.Short {
				v.Short[i].Unwanted = true
			}
		},
	} {
		var s ShortOutages
		for i := range restartsOften {
			addShort(&s, "db", shortNight.Add(time.Duration(i)*time.Minute), time.Second)
		}
		v := View{Zone: time.UTC, Now: shortNight.Add(12 * time.Hour), Short: s.Recent(shortNight)}
		change(&v)
		_, due, _ := v.Next(events.Digest{})
		if _, ok := v.Bulletin(events.Digest{Until: v.Now}); due || ok {
			t.Errorf("%s: due %v, a bulletin %v", name, due, ok)
		}
	}
}

func TestShortOutagesFollowTheWarningsAndAreBounded(t *testing.T) {
	var s ShortOutages
	for i := range mostLines + 2 {
		addShort(&s, fmt.Sprint("h", i), shortNight, time.Second)
	}
	title, text := withShort("Warnings: 2 new", "the warnings\n", s.Recent(shortNight), time.UTC)
	if title != "Warnings: 2 new, 102 short outages" || !strings.HasPrefix(text, "the warnings\n") || !strings.HasSuffix(text, "  and 2 more\n") {
		t.Errorf("%s\n%s", title, text)
	}
}

func TestOnlyThreeShortOutagesOfACheckWithinADayAreNews(t *testing.T) {
	const day = 24 * time.Hour
	for name, c := range map[string]struct {
		before  map[string][]time.Duration // by host: how long before the night
		lastAgo time.Duration              // the last digest
		due     bool
	}{
		"one deploy a day":              {map[string][]time.Duration{"www": {2 * day, day, 0}}, 3 * day, false},
		"two each of two checks":        {map[string][]time.Duration{"www": {time.Hour, 0}, "db": {time.Hour, 0}}, day, false},
		"three within a day":            {map[string][]time.Duration{"www": {23 * time.Hour, time.Hour, 0}}, 3 * day, true},
		"two were in the last digest":   {map[string][]time.Duration{"www": {23 * time.Hour, 22 * time.Hour, 0}}, 19 * time.Hour, true},
		"three were in the last digest": {map[string][]time.Duration{"www": {23 * time.Hour, 22 * time.Hour, 21 * time.Hour}, "db": {0}}, 19 * time.Hour, false},
	} {
		var s ShortOutages
		for host, all := range c.before {
			for _, before := range all {
				addShort(&s, host, shortNight.Add(-before), time.Second)
			}
		}
		v := View{Zone: time.UTC, Now: shortNight.Add(12 * time.Hour), Short: s.Recent(shortNight)}
		if _, due, _ := v.Next(events.Digest{Until: shortNight.Add(-c.lastAgo)}); due != c.due {
			t.Errorf("%s: due is %v", name, due)
		}
	}
}

func TestASingleShortOutageRidesAlong(t *testing.T) {
	var s ShortOutages
	addShort(&s, "db", shortNight.Add(-48*time.Hour), time.Second)
	warning := events.Finding{Kind: events.FindingFlaky, Host: "www", Test: "ssh", Since: shortNight, Noted: shortNight}
	v := View{Zone: time.UTC, Now: shortNight.Add(12 * time.Hour), Short: s.Recent(shortNight), Findings: []Finding{{Finding: warning}}}
	d, _, _ := v.Next(events.Digest{})
	if b, _ := v.Bulletin(d); !strings.HasSuffix(b.Title, ", 1 short outage") {
		t.Errorf("the digest is %q", b.Title)
	}
}
