package confdir

import (
	"fmt"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Each line looks like one thing to its writer, and would be read as another.
func TestRotaLinesWithTwoMeanings(t *testing.T) {
	t.Parallel()
	for want, lines := range map[string][]string{
		"may be the day of the hand-over": {
			"weekly on monday FIRST ann, bob", "every 2 weeks on monday FIRST ann, bob", "weekly FIRST on monday ann, bob", "mondays weekly FIRST ann",
			"weekly FIRST every monday ann, bob", "weekly FIRST (Monday) ann, bob", "weekly FIRST ann, bob on mondays", "weekly FIRST mon to mon ann",
			"every 3 days FIRST on mon and thu ann",
		},
		"may be inside or outside": {
			"weekly FIRST outside mon-fri 09:00 to 17:00 and weekends ann, bob", "weekly FIRST outside mon-fri 09:00 to 17:00, weekends ann, bob",
			"except mon-fri 9am-5pm plus sat, sun all day ann", "weekly FIRST outside mon-fri 09:00 to 17:00 and fri 17:00 to mon 09:00 ann",
		},
		"or for its last part": {
			"weekends and fri 18:00 to 24:00 ann", "weekends, mon-thu 18:00 to 08:00 ann", "sat, sun, mon-thu 18:00 to 08:00 ann",
			"sat-sun and fri 18:00 to 24:00 ann", "weekdays,sat 10:00 to 14:00 ann",
		},
		"may be in the morning or in the afternoon": {
			"mon-fri 9:00-5:00 ann", "mon-fri between 10:00 and 6:00 ann", "mon-fri 09:00 till 5:00 ann", "2026-12-24 12:30-8:00 ann",
			"mon-fri 9:00-12:00, 1:00-5:00 ann",
		},
		`"Europe/Bern" is not a time zone`: {"weekly FIRST ann, bob, Europe/Bern"},
	} {
		for _, line := range lines {
			if got := understood(withFirst(line)); !strings.HasPrefix(got, "error: ") || !strings.Contains(got, want) {
				t.Errorf("%s\n got %s\nwant %s", line, got, want)
			}
		}
	}
}

// These are the remedies, the neighbours of the lines above, and lines that earlier versions accept.
func TestRotaLinesWithOneMeaning(t *testing.T) {
	t.Parallel()
	for want, lines := range map[string][]string{
		"7d 2026-11-02 09:00 only mon 00:00 24h: ann": {
			"weekly FIRST only monday ann", "weekly FIRST (during mondays) ann", "weekly FIRST mondays only ann", "weekly FIRST mon all day ann",
			"weekly FIRST mon 00:00 to 24:00 ann",
		},
		"7d 2026-11-02 09:00 only tue 00:00 144h: ann": {"weekly FIRST except monday ann"},
		"mon 00:00 24h: ann":                           {"monday ann"},
		"sun 00:00 33h + mon 17:00 103h: ann":          {"outside mon 09:00 to 17:00 and sat 00:00 to 24:00 ann"},
		"sat,sun,fri 18:00 6h: ann":                    {"sat,sun,fri 18:00 to 24:00 ann", "sat-sun,fri 18:00 to 24:00 ann"},
		"fri,sat,sun 18:00 6h: ann":                    {"fri, sat, sun 18:00 to 24:00 ann"},
		"mon-fri 09:00 20h: ann":                       {"mon-fri 9:00 to 5:00 ann", "mon-fri 9:00 until 5:00 ann", "mon-fri 9:00-05:00 ann"},
		"mon-fri 13:00 16h: ann":                       {"mon-fri 13:00-5:00 ann"},
		"mon-fri 10:00 24h: ann":                       {"mon-fri 10:00-10:00 ann"},
		"fri 09:00 68h: ann":                           {"fri 9:00 - mon 5:00 ann"},
		"7d 2026-11-02 09:00 Europe/Berlin: ann bob":   {"weekly FIRST ann, bob, Europe/Berlin"},
		"7d 2026-11-02 09:00: ann bob utc":             {"weekly FIRST ann, bob, UTC"},
		"7d 2026-11-02 09:00: nights ann":              {"weekly FIRST nights, ann"},
	} {
		for _, line := range lines {
			if got := understood(withFirst(line)); got != want {
				t.Errorf("%s\n got %s\nwant %s", line, got, want)
			}
		}
	}
}

// Its edits notify nobody either.
func TestARotaWithHostsOffIsUnused(t *testing.T) {
	t.Parallel()
	r, _ := parseRota("ops", []byte(withFirst("weekly FIRST a@example.com")), "ops", "", edited)
	c := events.Merge([]events.Contribution{{Rotas: []events.Rota{r}, Recipients: []events.Recipient{{Address: "rota/ops", Hosts: []string{Off}}}}})
	if got := fmt.Sprint(FlawsOnCall(c, edited)); !strings.Contains(got, `nothing uses this rota; remove "hosts: off" from alert.d/rota/ops`) {
		t.Error(got)
	}
}
