package view

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The accepted formats of a time: with a date, with a date without the year, and as a time of day. They include every format that a
// command, a mail, the page or the log prints. Each may follow a day of the week, and end with a time zone such as UTC or Europe/Berlin.
var (
	days = []string{
		"2006-01-02 15:04", "2006-01-02 15:04:05", "2006-01-02 15:04 MST", "2006-01-02 15:04:05 MST", "2006-01-02T15:04", "2006-01-02T15:04:05",
		time.RFC3339, "2006-01-02", "2 Jan 2006 15:04:05",
	}
	yearless = []string{"2 Jan 15:04", "2 Jan 15:04:05", "2 Jan", "Jan 2 15:04"}
	clocks   = []string{"15:04", "15:04:05"}

	// withOffset matches a time that ends with its distance from UTC. That is also the short name of many zones, such as +04 in Dubai.
	withOffset = regexp.MustCompile(`^(.*:\d\d) ([+-]\d\d)(?::?([0-5]\d))?$`)
	// withShortZone matches a time that ends with the short name of a zone.
	withShortZone = regexp.MustCompile(`^(.*:\d\d) ([A-Z][A-Za-z]{1,3}[A-Z])$`)
)

// ErrZone means that a time ends with the short name of a zone, such as NZDT, which isn't that of this host.
var ErrZone = errors.New("unknown time zone; write UTC, a name such as Europe/Berlin, or no zone for that of this host")

// ParseMoment parses a past time in the zone of now: "2026-12-17 03:00", "sat 03:00" and "03:00" (the last time that the clock showed it),
// "2h" or "2h ago". A time in the future is an error.
func ParseMoment(s string, now time.Time) (time.Time, error) {
	t, err := readMoment(strings.TrimSpace(s), now, false)
	if err != nil {
		return time.Time{}, err
	}
	if t.After(now) {
		return time.Time{}, fmt.Errorf("%q is in the future: it is %s now", s, Moment(now))
	}
	return t, nil
}

// ParseMailed is ParseMoment for a time as a notification has it: it may end with the short name of the zone of any recipient or person.
func ParseMailed(s string, now time.Time, c events.Catalog) (time.Time, error) {
	t, err := ParseMoment(s, now)
	m := withShortZone.FindStringSubmatch(strings.TrimSpace(s))
	if !errors.Is(err, ErrZone) || m == nil {
		return t, err
	}
	switch offsets := offsetsOf(m[2], c, now); len(offsets) {
	case 0:
		return t, err
	case 1:
		return ParseMoment(m[1]+" "+offsets[0], now)
	default: // CST is in Chicago and in Shanghai.
		return t, fmt.Errorf("%q: your recipients have several time zones called %s; write %s instead", s, m[2], strings.Join(offsets, " or "))
	}
}

// offsetsOf returns what the short name of a zone means to those who get notifications, in summer or in winter: +13:00 for NZDT.
func offsetsOf(short string, c events.Catalog, now time.Time) (offsets []string) {
	var zones []string
	for _, r := range c.Recipients {
		zones = append(zones, r.Zone)
	}
	for _, p := range c.Logins.People {
		zones = append(zones, p.Zone)
	}
	for _, zone := range zones {
		loc, err := events.Location(zone)
		for month := 0; err == nil && month < 12; month++ {
			if t := now.In(loc).AddDate(0, -month, 0); t.Format("MST") == short {
				offsets = append(offsets, t.Format("-07:00"))
			}
		}
	}
	slices.Sort(offsets)
	return slices.Compact(offsets)
}

// ParseAhead parses a time that is meant to come: "sat 03:00" and "03:00" are the next time that the clock shows it, and "2h" is in two
// hours. A date may also be in the past.
func ParseAhead(s string, now time.Time) (time.Time, error) {
	return readMoment(strings.TrimSpace(s), now, true)
}

func readMoment(s string, now time.Time, ahead bool) (time.Time, error) {
	if rest, ok := strings.CutSuffix(s, " Z"); ok {
		s = rest + " UTC"
	}
	if i := strings.LastIndexByte(s, ' '); i > 0 && (s[i+1:] == "UTC" || strings.Contains(s[i+1:], "/")) {
		loc, err := events.Location(s[i+1:])
		if err != nil {
			return time.Time{}, err
		}
		return readMoment(strings.TrimSpace(s[:i]), now.In(loc), ahead)
	}
	if m := withOffset.FindStringSubmatch(s); m != nil {
		offset, _ := time.ParseDuration(m[2] + "h" + cmp.Or(m[3], "0") + "m") // The pattern allows only digits.
		return readMoment(m[1], now.In(time.FixedZone("", int(offset.Seconds()))), ahead)
	}
	for month := range 12 { // "Mon 09:00 CET": the zone of this host, in summer or in winter
		zone, _ := now.AddDate(0, month, 0).Zone()
		if rest, ok := strings.CutSuffix(s, " "+zone); ok && !strings.Contains(rest, "-") {
			return readMoment(rest, now, ahead)
		}
	}
	for _, layout := range days {
		t, err := time.ParseInLocation(layout, s, now.Location())
		if err != nil {
			continue
		}
		if strings.HasSuffix(layout, "MST") && t.Location() != now.Location() && t.Location() != time.UTC {
			return time.Time{}, fmt.Errorf("%q: %w", s, ErrZone)
		}
		return t, nil
	}
	for _, layout := range yearless {
		if t, err := time.Parse(layout, s); err == nil {
			return inYear(t, now, ahead), nil
		}
	}
	if clock, ok := parseClock(s); ok {
		return onDay(clock, now, ahead, func(time.Time) bool { return true }), nil
	}
	if first, rest, ok := strings.Cut(s, " "); ok {
		if t, ok := readDay(strings.TrimSuffix(first, ","), strings.TrimSpace(rest), now, ahead); ok {
			return t, nil
		}
	}
	if withShortZone.MatchString(s) {
		return time.Time{}, fmt.Errorf("%q: %w", s, ErrZone)
	}
	return readSpan(s, now, ahead)
}

// readDay reads a time after a day: "sat 03:00", "tomorrow 09:00", "Mon 2 Nov 09:00".
func readDay(day, rest string, now time.Time, ahead bool) (time.Time, bool) {
	clock, isClock := parseClock(rest)
	if offset, ok := map[string]int{"yesterday": -1, "today": 0, "tomorrow": 1}[strings.ToLower(day)]; ok && isClock {
		return clockOn(now, offset, clock), true
	}
	weekday := confdir.Weekday(day)
	if weekday < 0 {
		return time.Time{}, false
	}
	if isClock {
		return onDay(clock, now, ahead, func(t time.Time) bool { return int(t.Weekday()) == weekday }), true
	}
	t, err := readMoment(rest, now, ahead)
	return t, err == nil && int(t.Weekday()) == weekday
}

// readSpan reads a time relative to now: "2h", "2h ago", "in 2h", "7d".
func readSpan(s string, now time.Time, ahead bool) (time.Time, error) {
	text, ago := strings.CutSuffix(s, " ago")
	if ahead && !ago {
		text = strings.TrimPrefix(text, "in ")
	}
	span, err := confdir.ParseDuration(text)
	switch {
	case (err != nil || span < 0) && ahead:
		return time.Time{}, fmt.Errorf("%q is not a time: write for example \"sat 03:00\", \"2026-12-24 18:00\", \"tomorrow 09:00\", or 2h for in two hours", s)
	case err != nil || span < 0:
		return time.Time{}, fmt.Errorf("%q is not a time: write for example \"2026-12-17 03:00\", 03:00, or 2h for two hours ago", s)
	case ahead && !ago:
		return now.Add(span), nil
	default:
		return now.Add(-span), nil
	}
}

func parseClock(s string) (clock time.Time, ok bool) {
	for _, layout := range clocks {
		if t, err := time.Parse(layout, s); err == nil {
			return t, true
		}
	}
	return time.Time{}, false
}

// inYear returns the last time or, if it is ahead, the next time that the calendar shows a date without a year.
func inYear(t, now time.Time, ahead bool) time.Time {
	in := func(year int) time.Time {
		return time.Date(year, t.Month(), t.Day(), t.Hour(), t.Minute(), t.Second(), 0, now.Location())
	}
	this := in(now.Year())
	switch {
	case !ahead && this.After(now):
		return in(now.Year() - 1)
	case ahead && this.Before(now):
		return in(now.Year() + 1)
	}
	return this
}

// onDay returns the last moment or, if it is ahead, the next one at which the clock shows this time of day on a day that fits.
func onDay(clock, now time.Time, ahead bool, fits func(time.Time) bool) time.Time {
	for days := range 9 {
		if !ahead {
			days = -days
		}
		t := clockOn(now, days, clock)
		day := time.Date(now.Year(), now.Month(), now.Day()+days, 12, 0, 0, 0, now.Location())
		if fits(day) && (ahead && !t.Before(now) || !ahead && !t.After(now)) {
			return t
		}
	}
	return now // a day of the week comes again within eight days
}

// clockOn returns when the clock shows a time of day, some days from now.
func clockOn(now time.Time, days int, clock time.Time) time.Time {
	t := events.ClockTime(now.Year(), now.Month(), now.Day()+days, clock.Hour(), clock.Minute(), now.Location())
	return t.Add(time.Duration(clock.Second()) * time.Second)
}

// Nearby formats a moment for somebody who knows another one: in its time zone, and without the date if that is clear.
func Nearby(t, known time.Time) string {
	t = t.In(known.Location())
	switch away := t.Sub(known); {
	case away >= 0 && t.YearDay() == known.YearDay() && away < 24*time.Hour:
		return t.Format("15:04")
	case away >= 0 && away < 6*24*time.Hour:
		return t.Format("Mon 15:04")
	default:
		return oncall.Moment(t, t.Location())
	}
}

// Moment formats a recent time in the local zone.
func Moment(t time.Time) string { return t.Local().Format("2006-01-02 15:04:05 MST") }
