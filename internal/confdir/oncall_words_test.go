package confdir

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestDurationsInWords(t *testing.T) {
	t.Parallel()
	for want, texts := range map[time.Duration][]string{
		5 * time.Minute:        {"5 min", "5min", "5 mins", "5 minutes", "5 Minutes", "5 m", "300 sec", "300 seconds"},
		90 * time.Minute:       {"1.5 hours", "1 hour 30 minutes", "1 h and 30 min", "1h 30m", "1hr30min"},
		14 * wholeDay:          {"2 weeks", "2w", "14 days", "1 week 7 d"},
		500 * time.Millisecond: {"500 ms", "500 milliseconds"},
	} {
		for _, text := range texts {
			if got, err := ParseDuration(text); got != want || err != nil {
				t.Errorf("%s: %v, %v", text, got, err)
			}
		}
	}
	for _, text := range []string{"5", "5M", "1 month", "1,5 h", "1 h 30", "min", "-5 min", "5 min ago", "15251 weeks", "15000 weeks 15000 weeks"} {
		if got, err := ParseDuration(text); err == nil {
			t.Errorf("%s: %v", text, got)
		}
	}
	p, problems := parsePerson([]byte("notify: [a/b, call/ann After 5 min]"), "ann", "", edited)
	if len(problems) > 0 || p.Steps[1].After.Duration() != 5*time.Minute {
		t.Errorf("a step: %+v, %v", p, problems)
	}
	r, problems := parseRecipient("f", []byte("after: 15 minutes\nnext: 1 hour"), "rota/ops", "", edited)
	if len(problems) > 0 || r.After.Duration() != 15*time.Minute || r.Next.Duration() != time.Hour {
		t.Errorf("a recipient: %+v, %v", r, problems)
	}
}

func TestHoursOfARecipientInWords(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"when: fri 18:00 to mon 08:00":                      "fri 18:00 62h Asia/Tokyo",
		"warnings: fri 18:00 to mon 08:00 UTC":              "fri 18:00 62h UTC",
		"warnings: weekdays":                                "mon-fri 00:00 24h Asia/Tokyo",
		"warnings: daily":                                   "",
		"when: sat, sun 10:00 to 16:00":                     "sat,sun 10:00 6h Asia/Tokyo",
		"when: [sat, sun]":                                  "sat 00:00 24h Asia/Tokyo + sun 00:00 24h Asia/Tokyo",
		"when:\n- sat\n- sun 10:00 to 16:00":                "sat 00:00 24h Asia/Tokyo + sun 10:00 6h Asia/Tokyo",
		"when: mon 9am-5pm UTC, tue 10:00 to 12:00":         "mon 09:00 8h UTC + tue 10:00 2h UTC",
		"when: outside mon 09:00 to 17:00 UTC":              "mon 17:00 160h UTC",
		"when: [sat, sun 10:00 to 16:00]":                   `the comma cuts "sat" off`,
		"when: [sat, sun UTC]":                              `the comma cuts "sat" off`,
		"when: [mon-fri 09:00 to 12:00, 13:00 to 17:00]":    `"13:00 to 17:00" has no days`,
		"when: mon 09:00 to 17:00, 2026-12-24 9:00 for 1h ": "is too much",
		"else: ann":                   "write person/ann, and for a rota rota/ann",
		"else: Ann, boss@example.com": "write [person/ann, boss@example.com]",
	} {
		r, problems := parseRecipient("f", []byte(text), "ops@example.com", "Asia/Tokyo", edited)
		got := windowsText(append(r.When, r.WarningHours...)...)
		if len(problems) == 0 && got != want || len(problems) > 0 && (want == "" || !strings.Contains(problems[0].String(), want)) {
			t.Errorf("%s: %s, %v; want %s", text, got, problems, want)
		}
	}
}

// In a maintenance window, a reason follows. What may be its beginning stays the reason, and a window has days and times.
func TestMaintenanceInWords(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"fri 18:00 to mon 08:00 UTC  move":       "fri 18:00 62h UTC: move",
		"sat, sun 2 am - 4 am backups":           "sat,sun 02:00 2h: backups",
		"sun 02:00 for 90 minutes backups":       "sun 02:00 1h30m: backups",
		"sun 02:00 for 1h 30m backups":           "sun 02:00 1h30m: backups",
		"sun 02:00 for 2h 5 min without mail":    "sun 02:00 2h: 5 min without mail",
		"sun 02:00 to 04:00 PM of the batteries": "sun 02:00 2h: PM of the batteries",
		"sun 02:00 to 04:00 monday is too late":  "sun 02:00 2h: monday is too late",
		"sun backups":                            "is not a time of day",
		"sun 02:00 to 04:00, mon 03:00 to 04:00": "more than one window",
	} {
		windows, problems := parseMaintenance("f", []byte(line), "")
		if len(problems) > 0 && !strings.Contains(problems[0].Message, want) || len(problems) == 0 && windowsText(windows...)+": "+windows[0].Because != want {
			t.Errorf("%s: %+v, %v; want %s", line, windows, problems, want)
		}
	}
}

func TestDoubtsInRotas(t *testing.T) {
	t.Parallel()
	const berlin = "# ours\n2026-12-24 18:00 to 23:00 dave@example.com\nweekly FIRST Europe/Berlin ann, bob, nofile\n"
	const both = "[oncall.d/ops:2 people.d/bob:0]"
	for _, c := range []struct{ rota, zone, want string }{
		{berlin, "", both},
		{berlin, "Africa/Lagos", both}, // It has Berlin's time only in winter.
		{berlin, UnknownZone, both},
		{berlin, "Europe/Berlin", "[]"},
		{berlin, "Europe/Paris", "[]"},
		{"sat UTC bob\nsun bob", "Etc/UTC", "[]"},
		{"sat UTC bob\nsun bob", "", "[]"},
		{"sat UTC bob\nsun bob", UnknownZone, both},
		{"sat Europe/Berlin ann\nsun Asia/Tokyo bob", "Europe/Berlin", "[people.d/bob:0]"},
		{"sat bob\nsun bob", UnknownZone, "[]"},
		{"mon-fri 9:00 to 5:00 ann\nsat 9:00 to 05:00 ann\nsun 22:00 to 5:00 ann", "", "[oncall.d/ops:1]"},
		{"weekly FIRST ann, bob, UTC\nweekly FIRST nights, ann\nweekly FIRST night, ann", "", "[oncall.d/ops:1 oncall.d/ops:2]"},
	} {
		folder := fstest.MapFS{}
		for name, text := range map[string]string{
			"oncall.d/ops": withFirst(c.rota), "people.d/ann": "notify: ann@example.com\nzone: Asia/Tokyo\n",
			"people.d/bob": "notify: bob@example.com\n", "people.d/night": "notify: night@example.com\n",
		} {
			folder[name] = &fstest.MapFile{Data: []byte(text), Mode: 0o644}
		}
		var got []string
		for _, p := range DoubtsInRotas(folder, c.zone, edited) {
			got = append(got, fmt.Sprintf("%s:%d", p.File, p.Line))
		}
		if fmt.Sprint(got) != c.want {
			t.Errorf("%q on a node in %q: %v, want %s", c.rota, c.zone, got, c.want)
		}
	}
}

// A line with hours hides the lines below it only in those hours, and leaves gaps outside of them.
func TestFlawsOfLinesWithHours(t *testing.T) {
	t.Parallel()
	const days, always = "weekly FIRST only mon-fri 09:00 to 17:00 a@example.com\n", "weekly FIRST b@example.org\n"
	for text, want := range map[string]string{
		days + always:                           "[]",
		always + days:                           "ops:2: has no effect, because line 1",
		days:                                    "nobody is on call from Mon 9 Nov 17:00 UTC to Tue 10 Nov 09:00 UTC",
		days + "tue 10:00 to 11:00 c@x.example": "ops:2: has no effect",
		days + "tue 10:00 to 11:00, sat 10:00 to 11:00 c@x.example": "ops:2: has hours without effect",
	} {
		r, _ := parseRota("ops", []byte(withFirst(text)), "ops", "", edited)
		c := events.Merge([]events.Contribution{{Rotas: []events.Rota{r}, Recipients: []events.Recipient{{Address: "rota/ops"}}}})
		if got := fmt.Sprint(FlawsOnCall(c, time.Date(2026, 11, 9, 10, 0, 0, 0, time.UTC))); !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}
