package scheduler

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/scheduler/plan"
)

// A check that is added or changed runs once on each of its nodes. Neither a start nor an import causes such runs.
func TestEditedChecksRun(t *testing.T) {
	t.Parallel()
	old, added, daily := definition("a", time.Hour), definition("b", time.Minute, "oslo"), definition("c", 24*time.Hour)
	changed := old
	changed.Args = []string{"-p", "2222"}
	imported := []events.Definition{changed, added, daily}
	for i := range 20_000 {
		imported = append(imported, definition(fmt.Sprintf("d%05d", i), time.Hour))
	}
	s := knowing([]events.Definition{old}, "oslo", "paris")
	var first plan.First
	for _, step := range []struct {
		name   string
		checks []events.Definition
		want   string
	}{
		{"a start", []events.Definition{old}, ""},
		{"a new check", []events.Definition{old, added}, "b@oslo"},
		{"an edit", []events.Definition{changed, added}, "a@oslo a@paris"},
		{"a check that would get a first run anyway", imported[:3], "c@oslo c@paris"},
		{"an import", imported, ""},
		{"a check that runs soon anyway", append(slices.Clone(imported), definition("e", time.Second)), ""},
	} {
		s.setChecks(step.checks)
		current, edited := s.takeEdited()
		first.Add(edited)
		var got []string
		for jobs := first.Jobs(current.Plan, time.Now()); jobs != nil; jobs = first.Jobs(current.Plan, time.Now()) {
			for _, j := range jobs {
				got = append(got, j.Host+"@"+j.Node)
			}
		}
		if strings.Join(got, " ") != step.want {
			t.Errorf("%s: %.80q, want %q", step.name, strings.Join(got, " "), step.want)
		}
	}
}
