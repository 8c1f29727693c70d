package view

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestParseMoment(t *testing.T) {
	t.Parallel()
	berlin := time.FixedZone("CET", 3600)
	now := time.Date(2026, 12, 17, 3, 30, 0, 0, berlin)
	for s, want := range map[string]time.Time{
		"2026-12-17 03:00":                  time.Date(2026, 12, 17, 3, 0, 0, 0, berlin),
		"2026-12-16 23:59:58":               time.Date(2026, 12, 16, 23, 59, 58, 0, berlin),
		"2026-12-16T23:59":                  time.Date(2026, 12, 16, 23, 59, 0, 0, berlin),
		"2026-12-17 02:00:00 UTC":           time.Date(2026, 12, 17, 2, 0, 0, 0, time.UTC),
		"2026-12-17 03:00:00 CET":           time.Date(2026, 12, 17, 3, 0, 0, 0, berlin),
		"2026-12-17 02:00 UTC":              time.Date(2026, 12, 17, 2, 0, 0, 0, time.UTC),
		"2026-12-17 03:00 CET":              time.Date(2026, 12, 17, 3, 0, 0, 0, berlin),
		"02:29:59 UTC":                      time.Date(2026, 12, 17, 2, 29, 59, 0, time.UTC),
		"17 Dec 03:00":                      time.Date(2026, 12, 17, 3, 0, 0, 0, berlin), // as on the page
		"18 Dec 03:00:07":                   time.Date(2025, 12, 18, 3, 0, 7, 0, berlin),
		"2026-12-17T02:00:00.5Z":            time.Date(2026, 12, 17, 2, 0, 0, 5e8, time.UTC),
		"Thu, 17 Dec 2026 02:00:00 +0000":   time.Date(2026, 12, 17, 2, 0, 0, 0, time.UTC), // the date of a mail
		"2026-12-17T02:00:00Z":              time.Date(2026, 12, 17, 2, 0, 0, 0, time.UTC),
		"2026-12-01":                        time.Date(2026, 12, 1, 0, 0, 0, 0, berlin),
		"03:00":                             time.Date(2026, 12, 17, 3, 0, 0, 0, berlin),
		"03:30":                             now,
		"03:31":                             time.Date(2026, 12, 16, 3, 31, 0, 0, berlin), // this time of day was last reached yesterday
		"2h":                                now.Add(-2 * time.Hour),
		"30s ago":                           now.Add(-30 * time.Second),
		" 7d ":                              now.Add(-7 * 24 * time.Hour),
		"0s":                                now,
		"sat 03:00":                         time.Date(2026, 12, 12, 3, 0, 0, 0, berlin),
		"Thu 17 Dec 03:00":                  time.Date(2026, 12, 17, 3, 0, 0, 0, berlin),
		"2026-12-16 21:00 America/New_York": time.Date(2026, 12, 17, 2, 0, 0, 0, time.UTC),
	} {
		if got, err := ParseMoment(s, now); err != nil || !got.Equal(want) {
			t.Errorf("%q: %v, %v, want %v", s, got, err, want)
		}
	}
	for s, want := range map[string]string{
		"2026-12-17 04:00":        "is in the future",
		"2026-12-17 03:00:00 XYZ": "unknown time zone",
		"-2h":                     "is not a time",
		"yesterday":               "is not a time",
		"25:00":                   "is not a time",
		"":                        "is not a time",
	} {
		if got, err := ParseMoment(s, now); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, %v, want an error with %q", s, got, err, want)
		}
	}
}

// Notifications have times in their reader's zone, with its short name.
func TestParseMailed(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 12, 17, 3, 30, 0, 0, time.UTC)
	var c events.Catalog
	for _, zone := range []string{"Pacific/Auckland", "Europe/London", "America/New_York", "Asia/Dubai", "Asia/Kathmandu", "America/Sao_Paulo", "Pacific/Guam"} {
		c.Recipients = append(c.Recipients, events.Recipient{Zone: zone})
	}
	c.Logins.People = []events.Person{{Zone: "Asia/Kolkata"}}
	read := func(zone, layout string, want time.Time) {
		loc, _ := events.Location(zone)
		s := want.In(loc).Format(layout)
		if got, err := ParseMailed(s, now, c); err != nil || !got.Equal(want) {
			t.Errorf("%q: %v, %v, want %v", s, got, err, want)
		}
	}
	for _, r := range append(c.Recipients, events.Recipient{Zone: "Asia/Kolkata"}) {
		for _, layout := range []string{"2006-01-02 15:04:05 MST", "2006-01-02 15:04 MST", "2 Jan 15:04 MST", "Jan 2 15:04 MST", "Mon 2 Jan 15:04 MST"} {
			read(r.Zone, layout, now.Add(-time.Hour))
			read(r.Zone, layout, now.AddDate(0, -5, 0))
		}
		read(r.Zone, "15:04 MST", now.Add(-time.Hour))
		read(r.Zone, "Mon 15:04 MST", now.Add(-50*time.Hour))
	}
	for _, hour := range []int{5, 6} { // The clocks in New York show 01:30 twice.
		read("America/New_York", "2006-01-02 15:04 MST", time.Date(2026, 11, 1, hour, 30, 0, 0, time.UTC))
	}
	c.Recipients = append(c.Recipients, events.Recipient{Zone: "America/Chicago"}, events.Recipient{Zone: "Asia/Shanghai"})
	for s, want := range map[string]string{"03:00 CST": "write +08:00 or -06:00", "03:00 JST": "unknown time zone", "2026-12-17 17:00 NZDT": "future"} {
		if got, err := ParseMailed(s, now, c); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, %v, want an error with %q", s, got, err, want)
		}
	}
}

// Times that are meant to come, as people type them and as dmonitor prints them.
func TestParseAhead(t *testing.T) {
	t.Parallel()
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	now := time.Date(2027, 3, 26, 12, 0, 0, 0, berlin) // the clocks go forward on Sunday
	at := func(month time.Month, day, hour, minute int) time.Time {
		return time.Date(2027, month, day, hour, minute, 0, 0, berlin)
	}
	for s, want := range map[string]time.Time{
		"sat 03:00":               at(3, 27, 3, 0),
		"Saturday 3:00":           at(3, 27, 3, 0),
		"fri 11:59":               at(4, 2, 11, 59),
		"fri 12:00":               now,
		"sun 02:30":               at(3, 28, 3, 0), // which the clocks skip
		"03:00":                   at(3, 27, 3, 0),
		"13:00":                   at(3, 26, 13, 0),
		"today 03:00":             at(3, 26, 3, 0),
		"tomorrow 09:00":          at(3, 27, 9, 0),
		"Mon 09:00 CEST":          at(3, 29, 9, 0),
		"Mon 29 Mar 09:00":        at(3, 29, 9, 0),
		"Mon, 2027-03-29 09:00":   at(3, 29, 9, 0),
		"2 Jan 09:00":             time.Date(2028, 1, 2, 9, 0, 0, 0, berlin),
		"2026-12-24 18:00":        time.Date(2026, 12, 24, 18, 0, 0, 0, berlin),
		"2027-03-27 03:00:00 CET": at(3, 27, 3, 0),
		"sat 03:00 Asia/Tokyo":    time.Date(2027, 3, 26, 18, 0, 0, 0, time.UTC),
		"sat 03:00 UTC":           time.Date(2027, 3, 27, 3, 0, 0, 0, time.UTC),
		"2h":                      now.Add(2 * time.Hour),
		"in 2d":                   now.Add(48 * time.Hour),
		"2h ago":                  now.Add(-2 * time.Hour),
	} {
		if got, err := ParseAhead(s, now); err != nil || !got.Equal(want) {
			t.Errorf("%q: %v, %v, want %v", s, got, err, want)
		}
	}
	for s, want := range map[string]string{
		"Tue 29 Mar 09:00": "is not a time", "sat": "is not a time", "": "is not a time", "sat 03:00 Europe/Berln": "unknown time zone", "next week": "is not a time",
	} {
		if got, err := ParseAhead(s, now); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, %v, want an error with %q", s, got, err, want)
		}
	}
}

// No accepted time is in the future.
func FuzzParseMoment(f *testing.F) {
	now := time.Date(2026, 12, 17, 3, 30, 0, 0, time.UTC)
	for _, s := range []string{"2026-12-17 03:00", "03:00:59", "2h ago", "7d", "2026-12-17T02:00:00+14:00", "-1ns", "NaNd", "0000-01-01"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		if got, err := ParseMoment(s, now); err == nil && got.After(now) {
			t.Errorf("%q: %v", s, got)
		}
	})
}
