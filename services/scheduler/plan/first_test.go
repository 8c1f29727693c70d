package plan

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// TestFirst: a check with a long interval runs once on each node when it is new to that node, one check at a time.
func TestFirst(t *testing.T) {
	t.Parallel()
	a, b, often := definition("a", "domain", 12*time.Hour), definition("b", "domain", 2*time.Hour, "oslo"), definition("c", "ssh", time.Hour)
	changed, noted := a, b
	changed.Args, noted.Note = []string{"example.org"}, "ask Ann"
	var f First
	for _, step := range []struct {
		name        string
		checks      []events.Definition
		nodes, want string
	}{
		{"no node yet", []events.Definition{a, b, often}, "", ""},
		{"the start", []events.Definition{a, b, often}, "oslo paris", "a@oslo a@paris | b@oslo |"},
		{"a node leaves", []events.Definition{a, b, often}, "paris", ""},
		{"it returns with a new one", []events.Definition{a, b, often}, "oslo paris rome", "a@rome |"},
		{"other arguments, and a note", []events.Definition{changed, noted}, "oslo paris", "a@oslo a@paris |"},
		{"removed", []events.Definition{changed}, "oslo paris", ""},
		{"added again", []events.Definition{changed, b}, "oslo paris", "b@oslo |"},
	} {
		p := planOf(step.checks, strings.Fields(step.nodes))
		var got []string
		for jobs := f.Jobs(p, epoch); jobs != nil; jobs = f.Jobs(p, epoch) {
			for _, j := range jobs {
				got = append(got, j.Host+"@"+j.Node)
				if j.V = events.Version; j.Validate() != nil {
					t.Errorf("%s: %+v: %v", step.name, j, j.Validate())
				}
			}
			got = append(got, "|")
		}
		if strings.Join(got, " ") != step.want {
			t.Errorf("%s: %q, want %q", step.name, got, step.want)
		}
	}
}

// After a start, thousands of first runs may wait. A check that somebody saves goes before them.
func TestAnEditedCheckGoesFirst(t *testing.T) {
	t.Parallel()
	saved := definition("z", "ssh", time.Hour)
	var f First
	f.Add([]events.Check{saved.Check})
	p := planOf([]events.Definition{definition("a", "domain", 12*time.Hour), saved}, []string{"oslo"})
	for _, want := range []string{"z", "a"} {
		if jobs := f.Jobs(p, epoch); len(jobs) != 1 || jobs[0].Host != want {
			t.Errorf("got %+v, want a job for %s", jobs, want)
		}
	}
}
