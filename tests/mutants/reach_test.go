package main

import (
	"strings"
	"testing"
)

func TestFailureInAShellCountsOnlyIfTheBreakIsToBlame(t *testing.T) {
	t.Parallel()
	type call struct {
		id, tests string
		outcome   outcome
	}
	a, b := outcome{failed: true, test: "A"}, outcome{failed: true, test: "B"}
	crash, pass := outcome{failed: true}, outcome{}
	for name, c := range map[string]struct {
		calls  []call
		caught bool
	}{
		"no failure":                {[]call{{"m", "AB", pass}}, false},
		"twice with, never without": {[]call{{"m", "AB", a}, {"m", "A", a}, {"", "A", pass}}, true},
		"only once":                 {[]call{{"m", "AB", a}, {"m", "A", pass}, {"m", "B", pass}}, false},
		"also without":              {[]call{{"m", "AB", a}, {"m", "A", a}, {"", "A", a}, {"m", "B", pass}}, false},
		"behind a flaky test":       {[]call{{"m", "AB", a}, {"m", "A", pass}, {"m", "B", b}, {"m", "B", b}, {"", "B", pass}}, true},
		"a crash":                   {[]call{{"m", "AB", crash}, {"m", "AB", crash}, {"", "AB", pass}}, true},
	} {
		caught, err := failsOnlyWith("m", []string{"A", "B"}, func(id string, tests ...string) (outcome, error) {
			next := c.calls[0]
			c.calls = c.calls[1:]
			if id != next.id || strings.Join(tests, "") != next.tests {
				t.Errorf("%s: %s run with the break %q, want %+v", name, tests, id, next)
			}
			return next.outcome, nil
		})
		if err != nil || caught != c.caught || len(c.calls) > 0 {
			t.Errorf("%s: caught %t, %v; %d runs are missing", name, caught, err, len(c.calls))
		}
	}
}
