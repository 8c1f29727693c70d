package confdir

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestAPersonsStepsAndAbsences(t *testing.T) {
	t.Parallel()
	text := "notify:\n  - call/ann after 5m\n  - ntfy/ann\naway: [2027-03-27 to 2027-03-28, 2027-05-01]\nzone: Europe/Berlin\n"
	p, problems := parsePerson([]byte(text), "ann", "Asia/Tokyo", time.Unix(1, 0))
	got := fmt.Sprint(problems, p.Steps, p.Steps[0].Line, " ", p.Zone)
	for _, a := range p.Away {
		got += fmt.Sprint(" ", a.From.Format(time.RFC3339), " ", a.Until.Sub(a.From))
	}
	if want := "[ntfy/ann call/ann after 5 min] 3 Europe/Berlin 2027-03-26T23:00:00Z 47h0m0s 2027-04-30T22:00:00Z 24h0m0s"; len(problems) > 0 || !strings.HasSuffix(got, want) {
		t.Errorf("%s, want %s", got, want)
	}
	for text, want := range map[string]string{"notify: ann@example.com": "Asia/Tokyo", "role: viewer": ""} {
		if p, _ := parsePerson([]byte(text), "ann", "Asia/Tokyo", time.Unix(1, 0)); p.Zone != want {
			t.Errorf("%s: zone %q, want %q", text, p.Zone, want)
		}
	}
}

func TestMistakesInStepsAndAbsences(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"notify: []":                        ":1: notify: 0 steps",
		"notify: ann":                       `:1: notify: recipient "ann": want an address`,
		"notify:\n - a/b\n - a/c in 5m":     `:3: notify: "a/c in 5m" is not a step`,
		"notify: [a/b, a/c after 5]":        `"5" has no unit`,
		"notify: [a/b, a/c after 8d]":       `"8d" is out of range`,
		"notify: [a/b, a/B after 1m]":       `"a/B" is named twice`,
		"notify: a/b after 1m":              "every step has a delay",
		"notify: [rota/ops]":                `"rota/ops" is no channel`,
		"notify: [person/bob]":              `"person/bob" is no channel`,
		"away: 4.1.2027":                    "is neither a day nor two days",
		"away: 2027-01-10 to 2027-01-04":    "ends before it begins",
		"zone: Berlin":                      "write Europe/Berlin",
		"zone: Mars":                        `"Mars" is not a time zone`,
		"role: viewer\nzone: Europe/Berlim": ":2: zone:",
	} {
		if _, problems := parsePerson([]byte(text), "ann", "", time.Unix(1, 0)); len(problems) != 1 || !strings.Contains(problems[0].String(), want) {
			t.Errorf("%q: %v, want %s", text, problems, want)
		}
	}
}
