package confdir

import (
	"fmt"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// windowsText writes windows with all that they say.
func windowsText(all ...events.Window) string {
	var parts []string
	for _, w := range all {
		if len(w.Days) == 0 {
			parts = append(parts, w.From.Format("01-02 15:04")+" to "+w.Until.Format("01-02 15:04"))
			continue
		}
		days := strings.NewReplacer("sun,mon,tue,wed,thu,fri,sat", "daily", "mon,tue,wed,thu,fri", "mon-fri").Replace(strings.Join(w.Days, ","))
		parts = append(parts, strings.TrimSpace(fmt.Sprintf("%s %s %s %s", days, w.At, Duration(w.For.Duration()), w.Zone)))
	}
	return strings.Join(parts, " + ")
}

// understood writes what a line of a rota means, or its problem.
func understood(line string) string {
	r, problems := parseRota("f", []byte(line), "ops", "", edited)
	if len(problems) > 0 {
		return "error: " + problems[0].Message + "; " + problems[0].Remedy
	}
	t := r.Turns[0]
	people := ": " + strings.ReplaceAll(strings.Join(t.People, " "), "person/", "")
	if t.Days == 0 {
		var windows []events.Window
		for _, t := range r.Turns {
			windows = append(windows, t.Window)
		}
		return windowsText(windows...) + people
	}
	text := fmt.Sprintf("%dd", t.Days)
	if t.Hours > 0 {
		text = fmt.Sprintf("%dh", t.Hours)
	}
	text = strings.TrimSpace(strings.Join([]string{text, t.First, t.At, t.Zone}, " "))
	if len(t.Only) > 0 {
		text += " only " + windowsText(t.Only...)
	}
	return text + people
}

// spellings has lines of rotas by what they mean. FIRST stands for "from 2026-11-02 09:00".
var spellings = map[string][]string{
	"12h 2026-11-02 09:00: ann bob": {
		"every 12 hours FIRST ann, bob", "Every 12h FIRST ann,bob", "every 12 hrs starting Mon 2026-11-02 at 9am ann, bob",
		"every twelve hours FIRST: ann, bob", "rotate every 12 h, from 2026-11-02T09:00:00 ann, bob", "FIRST every 12 hours ann, bob",
		"every 12 hours since 2026-11-02, 9:00 AM ann, bob",
	},
	"36h 2026-11-02 09:00 UTC: ann": {"every 36 hours from 2026-11-02T09:00Z ann", "every 36 hours FIRST ann UTC"},
	"1h 2026-11-02 09:00: ann":      {"hourly FIRST ann", "every hour FIRST ann"},
	"1d 2026-11-02 09:00: ann":      {"every 24 hours FIRST ann", "daily FIRST ann", "every day FIRST ann"},
	"14d 2026-11-02 09:00: ann":     {"fortnightly FIRST ann", "every other week FIRST ann", "every two weeks FIRST ann", "every 2w FIRST ann"},
	"366d 2026-11-02 09:00: ann":    {"every 8784 hours FIRST ann"},
	"7d 2026-11-02 09:00 Europe/Berlin only mon-fri 09:00 8h Europe/Berlin: ann bob": {
		"weekly FIRST only mon-fri 09:00 to 17:00 Europe/Berlin ann, bob", "weekly FIRST Europe/Berlin only mon-fri 09:00 to 17:00 ann, bob",
		"weekly FIRST Europe/Berlin mon-fri 09:00 to 17:00 Europe/Berlin ann, bob", "mon-fri 09:00 to 17:00 weekly FIRST Europe/Berlin ann, bob",
		"mon-fri 09:00-17:00 Europe/Berlin, weekly FIRST ann, bob", "weekly mon-fri 09:00 to 17:00 FIRST Europe/Berlin ann, bob",
		"weekly FIRST, on weekdays from 9am to 5pm, Europe/Berlin: ann, bob", "weekly FIRST Europe/Berlin ann, bob only mon-fri 09:00 to 17:00",
		"weekly FIRST Europe/Berlin ann, bob (Mon–Fri 9:00–17:00)", "weekly FIRST during Monday to Friday between 09:00 and 17:00 (Europe/Berlin) ann, bob",
		"weekly FIRST Europe/Berlin (mon-fri 09:00 - 17:00) ann, bob", "weekly FIRST 09:00 to 17:00 on weekdays only Europe/Berlin ann, bob",
		"weekly FIRST Europe/Berlin ann, bob, mon-fri 09:00 for 8 hours",
	},
	"7d 2026-11-02 09:00 only sat,sun 00:00 24h: ann bob": {
		"weekly FIRST on weekends ann, bob", "weekly FIRST only sat, sun ann, bob", "weekly FIRST sat,sun ann, bob", "weekends weekly FIRST ann, bob",
		"weekly FIRST, weekends, ann, bob", "weekly FIRST ann, bob on weekends", "sat, sun, weekly FIRST ann, bob", "weekly FIRST ann, bob, weekends",
		"weekly FIRST weekends only ann, bob",
	},
	"1d 2026-11-02 09:00 only daily 22:00 8h: ann": {
		"daily FIRST only 22:00 to 06:00 ann", "daily FIRST daily 22:00 to 06:00 ann", "daily 22:00 to 06:00 daily FIRST ann",
		"daily FIRST from 10 pm to 6 am ann", "daily FIRST outside 06:00 to 22:00 ann",
	},
	"7d 2026-11-02 09:00 only mon,tue,wed,thu 17:00 16h + fri 17:00 64h: ann": {
		"weekly FIRST outside mon-fri 09:00 to 17:00 ann", "weekly FIRST except weekdays 9am-5pm ann",
		"weekly FIRST only mon-thu 17:00 to 09:00, fri 17:00 to mon 09:00 ann",
	},
	"fri 18:00 62h: ann": {
		"fri 18:00 to mon 08:00 ann", "from Friday 6pm until Monday 8am ann", "Fri 18:00 - Mon 08:00 ann", "fri 18:00-mon 08:00 ann",
		"every friday at 18:00 to monday at 08:00 ann",
	},
	"fri 18:00 168h: ann": {"fri 18:00 to fri 18:00 ann"},
	"fri 08:00 10h: ann":  {"fri 08:00 to fri 18:00 ann", "Fridays 8:00 a.m. to 6:00 p.m. ann"},
	"fri 18:00 54h: ann":  {"fri 18:00 to sun 24:00 ann"},
	"sat,sun 00:00 24h: ann bob": {
		"sat, sun 00:00 to 24:00 ann, bob", "sat, sun ann, bob", "Sat & Sun ann, bob", "saturday and sunday all day ann, bob", "weekends: ann, bob",
		"sat/sun ann, bob", "sat sun 12am to 12am ann, bob", "sat - sun ann, bob", "sat , sun ann, bob",
	},
	"tue,thu 12:00 1h: ann":                       {"tues, thurs noon to 1pm ann", "Tue., Thu. 12pm to 13:00 ann"},
	"daily 09:00 8h: ann":                         {"09:00 to 17:00 ann", "every day 09:00 to 17:00 ann", "daily from 09:00 to 17:00 ann"},
	"mon-fri 18:00 14h + sat,sun 00:00 24h: ann":  {"mon-fri 18:00 to 08:00 and weekends ann", "mon-fri 18:00 to 08:00, sat, sun ann"},
	"mon-fri 09:00 3h + mon-fri 13:00 4h: ann":    {"mon-fri 09:00 to 12:00, 13:00 to 17:00 ann"},
	"12-24 00:00 to 12-27 00:00: dave":            {"2026-12-24 to 2026-12-26 dave", "2026-12-24 - 2026-12-26 dave"},
	"12-24 00:00 to 12-25 00:00: dave":            {"2026-12-24 dave", "on Thu 2026-12-24: dave"},
	"12-24 17:00 to 12-26 08:00: dave":            {"from 2026-12-24 18:00 Europe/Berlin to 2026-12-26 09:00 Europe/Berlin dave", "2026-12-24T17:00Z to 2026-12-26T08:00Z dave"},
	"7d 2026-11-02 09:00: sun ann":                {"weekly FIRST sun, ann"},
	"7d 2026-11-02 09:00: pm ann":                 {"weekly FIRST pm, ann"},
	"7d 2026-11-02 09:00: amy sun mon":            {"weekly FIRST amy, sun, mon"},
	"7d 2026-11-02 09:00: night only":             {"weekly FIRST night, only"},
	"mon 09:00 8h UTC: sun ann":                   {"mon 09:00 to 17:00 UTC, sun, ann"},
	"sat 00:00 24h: weekend":                      {"sat 00:00 to 24:00 weekend"},
	"daily 09:00 8h: sun":                         {"09:00 to 17:00 sun"},
	"sat 00:00 24h: sun@example.com sun-li sat/x": {"sat sun@example.com, sun-li, sat/x"},
}

func withFirst(line string) string { return strings.ReplaceAll(line, "FIRST", "from 2026-11-02 09:00") }

func TestRotaSpellings(t *testing.T) {
	t.Parallel()
	for want, lines := range spellings {
		for _, line := range lines {
			if got := understood(withFirst(line)); got != want {
				t.Errorf("%s\n got %s\nwant %s", line, got, want)
			}
		}
	}
}

// What could be meant in two ways is refused, and the message names the cause.
func TestRotaLinesThatAreNotGuessed(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]string{
		"biweekly FIRST ann":                                      `"biweekly" is not the length`,
		"monthly FIRST ann":                                       `"monthly" is not the length`,
		"every 90 minutes FIRST ann":                              "whole hours",
		"every 1.5 days FIRST ann":                                "whole hours",
		"every 0 hours FIRST ann":                                 "is not the length",
		"every 8785 hours FIRST ann":                              "is not the length",
		"every 12 FIRST ann":                                      "is not the length",
		"every 12 hours from 08:00 ann":                           "when the first turn begins",
		"every 12 hours ann, bob":                                 "when the first turn begins",
		"every weekday FIRST ann":                                 "how long each turn lasts",
		"weekly from 02/11/2026 09:00 ann":                        `"02/11/2026" is not a date`,
		"weekly from 2 Nov 2026 09:00 ann":                        `"2 Nov" is not a date`,
		"weekly from 2026-11-02 ann":                              "at which time of day",
		"weekly FIRST to 17:00 ann":                               "only mon-fri 09:00 to 17:00",
		"weekly FIRST-17:00 ann":                                  "is not a time zone",
		"weekly FIRST until 2027-03-01 ann":                       "turns go on for ever",
		"weekly from 2026-11-02T09:00+01:00 ann":                  `"+01:00" is not a time zone`,
		"2026-12-24T18:00-05:00 ann":                              `"-05:00" is not a time zone`,
		"2026-12-24 18:00-05:00 to 20:00-05:00 ann":               "two ends",
		"weekly FIRST at night ann":                               `"at night" doesn't say which hours`,
		"weekly FIRST only business hours ann":                    "doesn't say which hours",
		"weekdays nights ann":                                     "doesn't say which hours",
		"weekly FIRST UTC only mon 09:00 to 17:00 Asia/Tokyo ann": "names the time zones UTC and Asia/Tokyo",
		"weekly FIRST only daily 09:00 to 17:00 except sun ann":   `"except" can't follow`,
		"weekly FIRST outside daily ann":                          "no time of the week",
		"weekly FIRST only sat ann only sun":                      "too much after the people",
		"weekly FIRST ann and bob":                                "is not one name",
		"weekly FIRST ann; bob":                                   "is not one name",
		"weekly FIRST ann, bob sun":                               "is not one name",
		"weekly FIRST ann, bob,":                                  "comma without a name",
		"weekly FIRST daily FIRST ann":                            "not understood here",
		"weekends and mon-fri 18:00 to 08:00 ann":                 "or for its last part",
		"09:00 to 12:00, 13:00 to 17:00 mon-fri ann":              "which days have which hours",
		"22:00 to 06:00 and weekends ann":                         "which days have which hours",
		"mon-fri 18:00 to sat 08:00 ann":                          "begins on several days",
		"mon-fri 9 to 5 ann":                                      `"9" is not a time of day`,
		"mon-fri 9-17 ann":                                        "is not a time of day",
		"mon-fri 0900-1700 ann":                                   "is not a time of day",
		"mon-fri 9.00 to 17.00 ann":                               "is not a time of day",
		"mon-fri 1:00 to 5pm ann":                                 "has am or pm",
		"mon-fri 9am to 5:00 ann":                                 "has am or pm",
		"mon-fri 13pm to 5pm ann":                                 "is not a time of day",
		"mon-fri 09:60 to 17:00 ann":                              "is not a time of day",
		"mon-fri 09:00 to 24:01 ann":                              "is not a time of day",
		"fri midnight to mon 08:00 ann":                           "00:00 or 24:00",
		"fri 18:00 to mon ann":                                    "is not a time of day",
		"sat, snu, ann":                                           `"snu" is not a day`,
		"sat sun, ann":                                            "a day or a name",
		"weekly FIRST sat, sun, ann":                              "remove the comma",
		"weekly FIRST ann, sun mon-fri 09:00 to 17:00":            "a day or a name",
		"sat, sun":                            "names nobody",
		"2026-12-24 to 2026-12-26 09:00 dave": "at which time the window begins",
		"2026-12-24 18:00 to 2026-12-26 09:00 dave Europe/Berlin":  "too much after the people",
		"ann, bob weekly FIRST":                                    "is neither a date",
		"mon-fri 09:00 to 17:00 CET ann":                           `"CET" is not a time zone`,
		"weekly FIRST only mon-fri 09:00 to 17:00 Europe/Bern ann": "is not a time zone",
	} {
		if got := understood(withFirst(line)); !strings.HasPrefix(got, "error: ") || !strings.Contains(got, want) {
			t.Errorf("%s\n got %s\nwant %s", line, got, want)
		}
	}
}
