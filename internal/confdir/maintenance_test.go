package confdir

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Every way to write a window, and how it is published: moments in UTC, or a time of day with its zone.
func TestWindows(t *testing.T) {
	t.Parallel()
	once := func(from, until, because string) events.Window {
		a, err := time.Parse("2006-01-02 15:04", from)
		b, err2 := time.Parse("2006-01-02 15:04", until)
		if err != nil || err2 != nil {
			t.Fatal(err, err2)
		}
		return events.Window{From: a, Until: b, Because: because}
	}
	again := func(days, at string, length time.Duration, zone, because string) events.Window {
		return events.Window{Days: strings.Fields(days), At: at, For: events.Millis(length), Zone: zone, Because: because}
	}
	lasting := func(w events.Window) events.Window { w.Lasts = true; return w }
	const berlin, tokyo = "Europe/Berlin", "Asia/Tokyo" // the latter is this node's
	for line, want := range map[string]events.Window{
		"2026-12-24 22:00 to 2026-12-25 02:00 Europe/Berlin  new   kernel": once("2026-12-24 21:00", "2026-12-25 01:00", "new kernel"),
		"2026-07-24 22:00 to 02:00 Europe/Berlin":                          once("2026-07-24 20:00", "2026-07-25 00:00", ""),
		"2026-12-24 22:00 to 23:30 UTC # ticket #4711":                     once("2026-12-24 22:00", "2026-12-24 23:30", "ticket #4711"),
		"2026-12-24 22:00 until 24:00 UTC UPS test":                        once("2026-12-24 22:00", "2026-12-25 00:00", "UPS test"),
		"2026-12-24 9:00 for 90m I/O tests":                                once("2026-12-24 00:00", "2026-12-24 01:30", "I/O tests"),
		"sun 02:00 for 1h Europe/Berlin backups":                           lasting(again("sun", "02:00", time.Hour, berlin, "backups")),
		"mon-fri 23:30 for 30m":                                            lasting(again("mon tue wed thu fri", "23:30", 30*time.Minute, tokyo, "")),
		"Fri-Sunday 22:00 TO 6:00 UTC":                                     again("fri sat sun", "22:00", 8*time.Hour, "UTC", ""),
		"thu,mon,mon-tue 00:00 to 24:00":                                   again("thu mon tue", "00:00", 24*time.Hour, tokyo, ""),
		"2026-03-29 02:00 to 03:00 Europe/Berlin the clocks go forward":    once("2026-03-29 01:00", "2026-03-29 02:00", "the clocks go forward"),
		"daily 04:00 to 05:00 utc west switch":                             again("sun mon tue wed thu fri sat", "04:00", time.Hour, "UTC", "west switch"),
		"daily 04:00 to 05:00 (Europe/Berlin) x":                           again("sun mon tue wed thu fri sat", "04:00", time.Hour, berlin, "x"),
		"daily 04:00 to 05:00 # Berlin moves":                              again("sun mon tue wed thu fri sat", "04:00", time.Hour, tokyo, "Berlin moves"),
		"daily 04:00 to 05:00 West wing":                                   again("sun mon tue wed thu fri sat", "04:00", time.Hour, tokyo, "West wing"),
		"daily 04:00 for 10m":                                              lasting(again("sun mon tue wed thu fri sat", "04:00", 10*time.Minute, tokyo, "")),
	} {
		got, problems := parseMaintenance("f", []byte("# planned\r\n\r\n  "+line+"\r\n"), tokyo)
		if diff := cmp.Diff([]events.Window{want}, got); diff != "" || len(problems) > 0 {
			t.Errorf("%s: %v; -want +got:\n%s", line, problems, diff)
		}
	}
	if got, problems := parseMaintenance("f", []byte("# nothing\n"), ""); len(got)+len(problems) > 0 {
		t.Errorf("a comment: %v, %v", got, problems)
	}
}

// FuzzMaintenance: whatever the file holds, what is accepted is what the bus takes, and has a beginning and an end.
func FuzzMaintenance(f *testing.F) {
	seeds(f, "maintenance")
	f.Add([]byte("2026-12-24 22:00 to 2026-12-25 02:00 Europe/Berlin  new kernel\nsun 02:00 for 1h\nmon-fri 22:00 to 24:00 UTC # x\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		windows, problems := parseMaintenance("f", data, "Europe/Berlin")
		sound(t, problems, data)
		for _, w := range windows {
			if err := w.Validate(); err != nil || len(problems) > 0 {
				t.Errorf("accepted %+v, but: %v, %v", w, err, problems)
			}
			if _, now := w.Covers(w.From); len(w.Days) == 0 && !now {
				t.Errorf("%+v doesn't cover its beginning", w)
			}
		}
	})
}
