package beat

import (
	"strings"
	"testing"
	"time"
	_ "time/tzdata"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func at(t testing.TB, text string) time.Time {
	t.Helper()
	v, err := time.Parse(time.DateTime, text)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func schedule(t testing.TB, text string) *Schedule {
	t.Helper()
	s, err := ParseSchedule(text, "")
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return s
}

// All times are UTC. In Berlin the clocks go forward on 2026-03-29 at 01:00, and back on 2026-10-25 at 01:00.
func TestNext(t *testing.T) {
	for _, c := range []struct{ rule, expect, after, want, last string }{
		{"a period counts from the last beat", "every 5m", "2026-01-01 00:00:07", "2026-01-01 00:05:07", ""},
		{"the time itself is over", "daily 03:00", "2026-01-01 03:00:00", "2026-01-02 03:00:00", ""},
		{"a zone", "daily 03:00 Europe/Berlin", "2026-07-01 00:00:00", "2026-07-01 01:00:00", ""},
		{"a skipped time is optional", "daily 02:30 Europe/Berlin", "2026-03-28 12:00:00", "2026-03-30 00:30:00", ""},
		{"the hour after it is not", "daily 03:00 Europe/Berlin", "2026-03-28 12:00:00", "2026-03-29 01:00:00", ""},
		{"minutes go on after it", "cron */20 * * * * Europe/Berlin", "2026-03-29 00:40:00", "2026-03-29 01:00:00", ""},
		{"either of a repeated time counts", "daily 02:30 Europe/Berlin", "2026-10-24 12:00:00", "2026-10-25 00:30:00", "2026-10-25 01:30:00"},
		{"after the first, the second isn't due", "daily 02:30 Europe/Berlin", "2026-10-25 00:31:00", "2026-10-26 01:30:00", ""},
		{"nor if the run ends in the repeated hour", "daily 02:30 Europe/Berlin", "2026-10-25 01:10:00", "2026-10-26 01:30:00", ""},
		{"the hour after it comes once", "daily 03:00 Europe/Berlin", "2026-10-24 12:00:00", "2026-10-25 02:00:00", ""},
		{"a skipped midnight", "daily 00:00 America/Santiago", "2026-09-05 12:00:00", "2026-09-07 03:00:00", ""},
		{"weekdays", "cron 0 3 * * 1-5 UTC", "2026-01-02 04:00:00", "2026-01-05 03:00:00", ""},
		{"a name isn't a zone", "cron 0 3 * jan SUN", "2026-01-01 00:00:00", "2026-01-04 03:00:00", ""},
		{"7 is Sunday", "cron 0 3 * * 7", "2026-01-01 00:00:00", "2026-01-04 03:00:00", ""},
		{"day or weekday", "cron 0 0 13 * 5", "2026-01-09 00:00:00", "2026-01-13 00:00:00", ""},
		{"day and weekday after a star", "cron 0 0 */2 * 5", "2026-01-01 00:00:00", "2026-01-09 00:00:00", ""},
		{"a short form", "cron @monthly Asia/Kolkata", "2026-01-01 00:00:00", "2026-01-31 18:30:00", ""},
		{"a leap day", "cron 0 0 29 2 *", "2026-01-01 00:00:00", "2028-02-29 00:00:00", ""},
	} {
		due := schedule(t, c.expect).Next(at(t, c.after))
		if c.last == "" {
			c.last = c.want
		}
		if !due.At.Equal(at(t, c.want)) || !due.Last.Equal(at(t, c.last)) {
			t.Errorf("%s: %s after %s: %v or %v, want %s or %s", c.rule, c.expect, c.after, due.At.UTC(), due.Last.UTC(), c.want, c.last)
		}
	}
}

var calendars = []string{
	"minutely", "hourly", "daily", "weekly", "monthly", "quarterly", "semiannually", "yearly", "03:00", "02:30", "02:00", "*:0/20", "*:*:0/30",
	"Mon..Fri 03:00", "Sat,Sun 2:15:30", "Mon-Wed,Friday *-*-* 01..03:10,50", "Sat..Sun", "Fri *-*-13", "*-02-29 12:00", "*-*-31", "*-*~01 23:59",
	"Mon *-05~07/1", "*-*~1..3", "*-1/3-1..7/2 6/6:00", "2026..2030-03,10-25..29 02:45", "27-01-01", "12-24 18:00", "Sun, *-*-1..7 04:00",
}

func TestWrongSchedules(t *testing.T) {
	for text, want := range map[string]string{
		"":                              "is not a schedule",
		"weekly 03:00":                  "is not every, daily, cron or calendar",
		"every 5":                       "is not a duration",
		"every 4s":                      "want 5s to 366d",
		"daily 3":                       "is not a time of day",
		"daily 24:00":                   `hour "24": want 0 to 23`,
		"daily 03:00 Berlin":            "unknown time zone",
		"daily 03:00 Local":             "unknown time zone",
		"cron 0 3 * *":                  "cron has 4 fields",
		"cron 0 0 3 * * *":              "cron has 6 fields",
		"cron @reboot":                  "has no time",
		"cron */0 * * * *":              "step of the minute",
		"cron */90 * * * *":             "write: every 90m",
		"*/90 * * * *":                  "write: every 90m",
		"cron 0 */36 * * *":             "write: every 36h",
		"cron 0 0 */45 * *":             "write: every 45d",
		"calendar *:0/90":               "write: every 90m",
		"cron 0 5-3 * * *":              "ends before it begins",
		"cron 0 0 30 2 *":               "no such day",
		"calendar *:*:*":                "at least 5s",
		"calendar 03:00 *-*-*":          "in this order",
		"calendar Mon..Fro 03:00":       `weekday "Fro"`,
		strings.Repeat("cron 1,2", 200): "at most 1000",
	} {
		if _, err := ParseSchedule(text, ""); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40s: %v, want %s", text, err, want)
		}
	}
}

// A schedule means the same on every node, and its runs are in order.
func FuzzSchedule(f *testing.F) {
	for _, text := range calendars {
		f.Add("calendar "+text, int64(1792888200))
	}
	f.Add("cron */7 2-4 1,15 jan-oct mon Australia/Lord_Howe", int64(1775314800))
	for _, copied := range []map[string]string{understood, advised} {
		for text := range copied {
			f.Add(text, int64(1792888200))
		}
	}
	f.Add("daily 02:30", int64(1774744200))
	f.Add("every 1h30m", int64(0))
	f.Fuzz(func(t *testing.T, text string, unix int64) {
		s, err := ParseSchedule(text, "Europe/Berlin")
		if err != nil {
			return
		}
		after := time.Unix(unix&(1<<32-1), 0)
		due, same := s.Next(after), schedule(t, s.String()).Next(after)
		if !due.At.Equal(same.At) || !due.At.IsZero() && (!due.At.After(after) || due.Last.Before(due.At)) {
			t.Fatalf("after %v: %+v, and as %q: %+v", after, due, s, same)
		}
	})
}

func TestPeriodHasACrontabIfItDividesTheHourOrTheDay(t *testing.T) {
	t.Parallel()
	for period, want := range map[string]string{"1m": "* * * * *", "5m": "*/5 * * * *", "7m": "", "1h": "0 * * * *", "6h": "0 */6 * * *", "24h": "0 0 * * *"} {
		s, err := ParseSchedule("every "+period, "")
		if err != nil {
			t.Fatal(err)
		}
		if got, _ := s.Crontab(); got != want {
			t.Errorf("%s: %q, want %q", period, got, want)
		}
	}
}

func TestChecksShareAnEqualSchedule(t *testing.T) {
	t.Parallel()
	known := Specs{}
	run := events.Run{Args: []string{"--expect=every 1h"}}
	first, _ := known.Of(run)
	if second, err := known.Of(run); err != nil || first.Expect != second.Expect {
		t.Errorf("it is parsed twice (%v)", err)
	}
}
