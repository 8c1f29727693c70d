package view

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/internal/rules/change"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/rules/problem/problemtest"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Whatever the problems say, dmonitor status and the web page have the same lines, nodes and urgency.
func TestNonsenseInProblemsChangesNoLine(t *testing.T) {
	t.Parallel()
	now := time.Now()
	count := 0
	nonsense := map[string]func(events.Problem) string{
		"all alike":     func(events.Problem) string { return "blah" },
		"all different": func(events.Problem) string { count++; return fmt.Sprint("blah/", count) },
		"misleading": func(events.Problem) string {
			return "x@y can't be notified, the secret x is missing, has no leader (the file is in the source x)"
		},
	}
	sensible := func(p events.Problem) string { return p.Code + " of " + p.Subject + " because of " + p.Cause }
	for _, code := range problemtest.Codes(t) {
		for _, lost := range []bool{false, true} {
			want := linesWithoutWords(healthWith(code, sensible, now), lost, now)
			if strings.Contains(want, "the same for") != code.Row().Grouped {
				t.Errorf("%s isn't grouped as its row says:\n%s", code, want)
			}
			if strings.Contains(want, "; on fra and nyc") != (lost && code.Row().NeedsMajority) {
				t.Errorf("%s doesn't follow the majority as its row says:\n%s", code, want)
			}
			if strings.Contains(want, "CONFLICT") == (code == problem.SecretDiffers) {
				t.Errorf("%s: the conflict isn't listed once:\n%s", code, want)
			}
			for name, words := range nonsense {
				if got := linesWithoutWords(healthWith(code, words, now), lost, now); got != want {
					t.Errorf("%s, %s:\n%s\nwant:\n%s", code, name, got, want)
				}
			}
		}
	}
}

// healthWith returns the answers of two nodes with several problems of one code. Texts and remedies stand between « and ».
func healthWith(code problem.Code, words func(events.Problem) string, now time.Time) (all []events.Health) {
	for _, node := range []string{"fra", "nyc"} {
		h := events.Health{Node: node}
		for i, p := range []events.Problem{
			{Subject: "a", Cause: "one", Urgent: true},
			{Subject: "b", Cause: "one"},
			{Subject: "a", Cause: problem.NoLeader},
			{Subject: "c", Cause: "two", Source: "git"},
			{Subject: "d", Cause: "three", Node: "sgp"},
			{Subject: "secrets.d/shop", Cause: "four", Node: "sgp"},
		} {
			p = problem.New(code, p)
			p.Since = now.Add(-time.Duration(i) * time.Minute)
			p.Text = "«" + words(p) + "»"
			p.Remedy = "«" + words(p) + "»"
			h.Problems = append(h.Problems, p)
		}
		all = append(all, h)
	}
	return all
}

var problemWords = regexp.MustCompile(`«.*?»`)

// linesWithoutWords returns all that dmonitor status and the web page make of the answers, apart from their texts and remedies.
func linesWithoutWords(all []events.Health, majorityLost bool, now time.Time) string {
	var b board.Board
	b.Health(all)
	page := board.Overview{Problems: b.Problems()}
	s := Status{Scheduler: "fra", Problems: ProblemsOf(all), FileConflicts: []change.Conflict{{File: "secrets.d/shop"}}}
	if majorityLost {
		s.Trouble = NoMajority
		page.Troubles = []board.OpenTrouble{{Kind: events.TroubleMajority}}
	}
	s.CheckItself(now)
	causes := page.Causes()
	var out strings.Builder
	fmt.Fprintln(&out, s.Well, s.Itself)
	fmt.Fprintln(&out, s.ByCause(now))
	fmt.Fprintln(&out, causes.Troubles)
	for i, list := range [][]alike.Cause{causes.Urgent, causes.Calm} {
		for _, c := range list {
			fmt.Fprintln(&out, i, c.Kind, c.Nodes, c.IsOfNodes(), c.Since, c.Text)
		}
	}
	return problemWords.ReplaceAllString(out.String(), "…")
}
