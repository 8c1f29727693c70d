package confdir

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const written = `2026-12-24 18:00 to 2026-12-26 09:00 Europe/Berlin   dave@example.com        # swapped with bob
weekly from 2026-11-02 09:00 Europe/Berlin           ntfy/ann, bob@example.com
`

// A rota means the same however people write it and editors save it.
func TestRotaFormats(t *testing.T) {
	t.Parallel()
	want, problems := parseRota("ops", []byte(written), "ops", "Europe/Berlin", edited)
	if len(problems) > 0 || len(want.Turns) != 2 || want.Zone != "Europe/Berlin" || want.Turns[0].Because != "swapped with bob" {
		t.Fatalf("%+v, %v", want, problems)
	}
	same := func(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(written) }
	for name, text := range map[string]string{
		"Windows":                 same("\n", "\r\n"),
		"a byte order mark":       "\ufeff" + written,
		"tabs":                    same("   ", "\t"),
		"spaces that don't break": same("   ", "\u00a0"),
		"no spaces after commas":  same(", ", ","),
		"spaces before commas":    same(", ", " , "),
		"capital letters":         same("weekly from", "Weekly From", " to ", " TO "),
		"days of the week":        same("2026-12-24", "Thu 2026-12-24", "2026-12-26", "Saturday 2026-12-26", "2026-11-02", "Mon, 2026-11-02"),
		"weeks":                   same("weekly", "every 1 week"),
		"each week":               same("weekly", "every week"),
		"days":                    same("weekly", "every 7 days"),
		"no time zone":            same(" Europe/Berlin", ""),
		"a short hour":            same("09:00", "9:00"),
		"no line end":             strings.TrimSuffix(written, "\n"),
	} {
		got, problems := parseRota("ops", []byte(text), "ops", "Europe/Berlin", edited)
		if len(problems) > 0 || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v, %v", name, got, problems)
		}
	}
}

// FuzzRotaFile: whatever the file of a rota holds, what is accepted is valid on the bus, and somebody can be asked who is on call.
func FuzzRotaFile(f *testing.F) {
	seeds(f, "oncall")
	f.Add([]byte(written))
	f.Add([]byte("every 366 days from 0001-01-01 00:00 a@x, A@x\nmon-sun 00:00 to 24:00 b@x\n"))
	for _, lines := range spellings {
		for _, line := range lines {
			f.Add([]byte(withFirst(line)))
		}
	}
	f.Add([]byte("every 5 hours from 0001-01-01 02:30 outside sun 02:00 to 03:00 Europe/Berlin a@x, b@x\n"))
	now := time.Date(2026, 11, 2, 8, 0, 0, 0, time.UTC)
	f.Fuzz(func(t *testing.T, data []byte) {
		r, problems := parseRota("f", data, "ops", "", edited)
		sound(t, problems, data)
		if len(problems) > 0 {
			return
		}
		if err := r.Validate(); err != nil {
			t.Errorf("accepted, but: %v", err)
		}
		c := events.Contribution{Node: "a", Rotas: []events.Rota{r}}
		if _, err := events.Encode(&c); err != nil {
			t.Errorf("accepted, but: %v", err)
		}
		last := now
		for _, s := range r.Shifts(now, 3) {
			if !s.Since.Equal(last) || !s.Until.IsZero() && !s.Until.After(s.Since) {
				t.Errorf("a shift from %v to %v after one until %v", s.Since, s.Until, last)
			}
			last = s.Until
		}
	})
}

// Only a rota has a next person, and only if it has several.
func TestNextInTheRota(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{"next: 10m": "", "next: 10": "write for example 10m", "next: 0s": "next: ", "next: 9999h": "next: "} {
		r, problems := parseRecipient("f", []byte(text), "rota/ops", "", edited)
		if got := fmt.Sprint(problems); want == "" && (len(problems) > 0 || r.Next.Duration() != 10*time.Minute || !r.Operator) || !strings.Contains(got, want) {
			t.Errorf("%s: %+v, %s", text, r, got)
		}
	}
	if _, problems := parseRecipient("f", []byte("next: 10m"), "ann@example.com", "", edited); !strings.Contains(fmt.Sprint(problems), "only a rota has a next person") {
		t.Errorf("for a person: %v", problems)
	}
	alone, _ := parseRota("ops", []byte("weekly from 2020-11-02 09:00 ann@example.com"), "ops", "", edited)
	c := events.Merge([]events.Contribution{{Rotas: []events.Rota{alone}, Recipients: []events.Recipient{{Address: "rota/ops", Next: events.Millis(time.Minute)}}}})
	if got := fmt.Sprint(FlawsOnCall(c, edited)); !strings.Contains(got, "next: has no effect") {
		t.Errorf("with one person: %s", got)
	}
}
