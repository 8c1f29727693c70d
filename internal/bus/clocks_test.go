package bus

import (
	"strings"
	"testing"
	"time"
)

func TestClockProblem(t *testing.T) {
	t.Parallel()
	asked := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		theirs []time.Duration // the clocks of b, c and d, after the question
		took   time.Duration
		want   string
		wrong  bool // most members agree on another time
	}{
		"all agree":              {[]time.Duration{time.Second, -time.Second}, 0, "", false},
		"slow answers":           {[]time.Duration{20 * time.Second, 30 * time.Second}, time.Minute, "", false},
		"another one is off":     {[]time.Duration{0, 5 * time.Minute}, 0, "", false},
		"behind":                 {[]time.Duration{5 * time.Minute, 5 * time.Minute}, time.Millisecond, "behind b, c,", true},
		"ahead":                  {[]time.Duration{-5 * time.Second, -5 * time.Second}, time.Millisecond, "ahead of b, c,", true},
		"one against one":        {[]time.Duration{time.Hour}, 0, "behind b,", false},
		"two against two":        {[]time.Duration{0, time.Hour, time.Hour}, 0, "behind c, d,", false},
		"all differ":             {[]time.Duration{-time.Hour, time.Hour}, 0, "b, c,", false},
		"set while it was asked": {[]time.Duration{0, 0}, -time.Hour, "", false},
	} {
		reports := []memberReport{{Name: "a", Now: asked}}
		for i, after := range c.theirs {
			r := memberReport{Name: list("b", "c", "d")[i], Now: asked.Add(after)}
			r.offset = clockOffset(asked, r.Now, asked.Add(c.took))
			reports = append(reports, r)
		}
		if got := outvoted(len(reports), reports); (got != 0) != c.wrong || c.wrong && (got+c.theirs[0]).Abs() > c.took {
			t.Errorf("%s: corrected by %v", name, got)
		}
		if p, _ := clockProblem("a", reports); (p == nil) != (c.want == "") || p != nil && !strings.Contains(p.Text, c.want) {
			t.Errorf("%s: %+v, want %q", name, p, c.want)
		}
	}
}

func TestClockIsCorrected(t *testing.T) {
	t.Parallel()
	var c Clock
	c.judge.Store(&clockJudge{clockReading: readClocks(), outvoted: -time.Hour})
	if before := time.Now(); c.Now().Sub(before) < time.Hour-time.Minute {
		t.Errorf("it is %v, and the machine's clock, an hour behind, shows %v", c.Now(), before)
	}
	if c.change(func(j *clockJudge) { j.outvoted = 0 }); c.Ahead() != 0 {
		t.Errorf("still corrected by %v", c.Ahead())
	}
}
