package plan

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/confdir"
)

// anySteps is for a scene whose rule is about something else than the steps.
const anySteps = "*"

// A scene is one run of setup, and what its plan must be.
type scene struct {
	rule, before string // before is the command line that has made the cluster
	change       func(*world)
	seen         func([]Machine) // changes what the look at the machines shows
	line         string
	want         Want
	steps        string // or else:
	refusal      string
	says, not    string // in a note or a step
	holds        func(*Plan) bool
}

func wantPlans(t *testing.T, scenes []scene) {
	t.Helper()
	for _, c := range scenes {
		t.Run(c.rule, func(t *testing.T) {
			p, err := c.plan()
			if r, _ := errors.AsType[Refusal](err); err != nil || c.refusal != "" {
				if c.refusal == "" || !strings.Contains(r.Why+"; "+r.Remedy, c.refusal) || r.Remedy == "" {
					t.Fatalf("got the refusal %v, want %q and a remedy", err, c.refusal)
				}
				return
			}
			says := strings.Join(slices.Concat(p.Notes, p.Warnings, p.Todo), "\n")
			for _, s := range p.Steps {
				says += "\n" + s.String()
			}
			if c.steps != anySteps && brief(p) != c.steps {
				t.Errorf("got  %s\nwant %s", brief(p), c.steps)
			}
			if !strings.Contains(says, c.says) || c.not != "" && strings.Contains(says, c.not) {
				t.Errorf("want %q, and not %q, in\n%s", c.says, c.not, says)
			}
			if c.holds != nil && !c.holds(p) {
				t.Errorf("the rule doesn't hold for %s: %+v", brief(p), p)
			}
		})
	}
}

func (c scene) plan() (*Plan, error) {
	w := running(strings.Fields(c.before)...)
	if c.change != nil {
		c.change(w)
	}
	machines := w.look(c.line)
	if c.seen != nil {
		c.seen(machines)
	}
	if c.want.Programs == nil {
		c.want.Programs = debs("1")
	}
	c.want.Nearest = confdir.Nearest
	return Make(machines, c.want)
}

func remove(names ...string) Want { return Want{Remove: names} }

func upgrade(version string) Want { return Want{Programs: debs(version), Upgrade: true} }

// all makes several changes.
func all(changes ...func(*world)) func(*world) {
	return func(w *world) {
		for _, change := range changes {
			change(w)
		}
	}
}

// on makes the same change on some machines.
func on(names []string, change func(*Machine)) func(*world) {
	return func(w *world) {
		for _, name := range names {
			change(w.at(name))
		}
	}
}

func stop(names ...string) func(*world) { return on(names, func(m *Machine) { m.Active = false }) }

func setEnv(variable, value string, names ...string) func(*world) {
	return on(names, func(m *Machine) { m.Env[variable] = value })
}

func empty(names ...string) func(*world) {
	return func(w *world) {
		for _, name := range names {
			delete(w.machines, name)
		}
	}
}

// applied adds the source git.
func applied(s Source) func(*world) {
	s.Name, s.Kind = "git", "applied"
	return func(w *world) { w.sources["git"] = s }
}

func noSources(w *world) { w.noSources = true }

// withoutA removes a, which has a check, from the cluster of a, b, c and d.
func withoutA(w *world) {
	w.at("a").Files = []string{"hosts.d/www/ping"}
	_, _ = w.carryOut("a b c d", remove("a"), -1) // TestMake has its steps.
}

// inViews changes what each node says about the cluster.
func inViews(change func(*View)) func([]Machine) {
	return func(machines []Machine) {
		for _, m := range machines {
			if m.View != nil {
				change(m.View)
			}
		}
	}
}

func withPeer(q Peer) func([]Machine) {
	return inViews(func(v *View) { v.Nodes = append(v.Nodes, q) })
}
