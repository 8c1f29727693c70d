package proc

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// A changed nodes.txt counts after two seconds without another change, and after ten if only this node is left in it. A mistake
// is reported once, and the old list stays in force.
func TestNodesWatch(t *testing.T) {
	two, three := []string{"a:2929", "b:2929"}, []string{"a:2929", "b:2929", "c:2929"}
	type at struct {
		second  float64
		look    nodesState
		want    []string // the list that counts from now on
		problem string
	}
	for _, tc := range []struct {
		name    string
		inForce []string
		looks   []at
	}{
		{"nothing new", two, []at{{0, nodesState{nodes: two}, nil, ""}, {5, nodesState{nodes: two}, nil, ""}}},
		{"a third node", two, []at{
			{0, nodesState{nodes: two}, nil, ""},
			{3, nodesState{nodes: three}, nil, ""},
			{4, nodesState{nodes: three}, nil, ""},
			{5, nodesState{nodes: three}, three, ""},
			{6, nodesState{nodes: three}, nil, ""},
		}},
		{"half a file for a moment", three, []at{
			{0, nodesState{nodes: three}, nil, ""},
			{1, nodesState{nodes: two}, nil, ""},
			{2, nodesState{nodes: three}, nil, ""},
			{3, nodesState{nodes: two}, nil, ""},
			{4, nodesState{nodes: three}, nil, ""},
			{9, nodesState{nodes: three}, nil, ""},
		}},
		{"gone", two, []at{
			{0, nodesState{}, nil, ""}, {9, nodesState{}, nil, ""}, {10, nodesState{}, []string{}, ""}, {11, nodesState{}, nil, ""},
		}},
		{"the folder is gone", two, []at{{0, nodesState{away: true}, nil, ""}, {60, nodesState{away: true}, nil, ""}, {61, nodesState{}, nil, ""}}},
		{"something wrong", two, []at{
			{0, nodesState{problem: "x"}, nil, ""},
			{2, nodesState{problem: "x"}, nil, "x"},
			{3, nodesState{problem: "x"}, nil, ""},
			{4, nodesState{problem: "y"}, nil, ""},
			{6, nodesState{problem: "y"}, nil, "y"},
			{7, nodesState{nodes: two}, nil, ""},
			{9, nodesState{nodes: two}, nil, ""},
			{10, nodesState{problem: "y"}, nil, ""},
			{12, nodesState{problem: "y"}, nil, "y"},
		}},
		{"empty, as after a copy on a full disk", three, []at{
			{0, nodesState{blank: true}, nil, ""},
			{2, nodesState{blank: true}, nil, "nodes.txt is empty, or its whole folder is, and this node is one of 3"},
			{60, nodesState{blank: true}, nil, ""},
			{61, nodesState{nodes: two}, nil, ""},
			{63, nodesState{nodes: two}, two, ""},
		}},
		{"empty on a node that is alone", nil, []at{{0, nodesState{blank: true}, nil, ""}, {60, nodesState{blank: true}, nil, ""}}},
		{"company", nil, []at{{0, nodesState{nodes: two}, nil, ""}, {2, nodesState{nodes: two}, two, ""}}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			w := &nodesWatch{inForce: tc.inForce}
			start := time.Unix(1_800_000_000, 0)
			for _, a := range tc.looks {
				got, changed, problem := w.step(a.look, start.Add(time.Duration(a.second*float64(time.Second))))
				if changed != (a.want != nil) || !slices.Equal(got, a.want) || problem != a.problem {
					t.Errorf("after %v s: %q, changed %v, problem %q; want %q, %q", a.second, got, changed, problem, a.want, a.problem)
				}
			}
		})
	}
}

func TestReadNodes(t *testing.T) {
	dir := t.TempDir()
	write := func(text string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(dir, "nodes.txt"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if l := readNodes(dir); !l.blank || l.problem != "" || l.away {
		t.Errorf("an empty folder, as without its disk: %+v", l)
	}
	if err := os.WriteFile(filepath.Join(dir, ".empty"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if l := readNodes(dir); len(l.nodes) > 0 || l.problem != "" || l.away || l.blank {
		t.Errorf("no file: %+v", l)
	}
	if l := readNodes(filepath.Join(dir, "away")); !l.away {
		t.Errorf("no folder: %+v", l)
	}
	write("a\n# b\nc:3000\n")
	if l := readNodes(dir); !slices.Equal(l.nodes, []string{"a:2929", "c:3000"}) || l.problem != "" {
		t.Errorf("two nodes: %+v", l)
	}
	write(" \n")
	if l := readNodes(dir); !l.blank {
		t.Errorf("an empty file: %+v", l)
	}
	write("a\nb:x\n")
	if l := readNodes(dir); len(l.nodes) > 0 || !strings.Contains(l.problem, dir+": nodes.txt:2: ") {
		t.Errorf("a bad line: %+v", l)
	}
}

// A list given by the environment is not watched, nor is one that nobody needs.
func TestFixedNodesAreNotWatched(t *testing.T) {
	for _, e := range []Env{{Nodes: []string{"a:2929", "b:2929"}}, {BusURL: "nats://a:4222"}} {
		p := &Process{Env: e}
		if err := p.watchNodes(t.Context()); err != nil { // it returns although the context has not ended
			t.Errorf("%+v: %v", e, err)
		}
	}
}

// Only a change of nodes.txt starts parts again, not one during which something else failed.
func TestOnlyMode(t *testing.T) {
	mode := &modeError{why: "nodes.txt lists no other node any more"}
	if onlyMode(errors.Join(mode, nil)) != mode {
		t.Error("a change is not seen")
	}
	if onlyMode(errors.Join(mode, errors.New("parts did not stop"))) != nil || onlyMode(nil) != nil || onlyMode(errors.New("x")) != nil {
		t.Error("a failure is taken for a change")
	}
}

// A member whose nodes.txt is empty when it starts goes on with the list that it had; one that was alone has none.
func TestRememberedNodes(t *testing.T) {
	three := []string{"a:2929", "b:2929", "c:2929"}
	e := Env{Config: t.TempDir(), Data: t.TempDir()}
	if err := os.WriteFile(filepath.Join(e.Config, "nodes.txt"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	(&Process{Env: e, nodes: three}).rememberNodes()
	if got, err := e.members(); err != nil || !slices.Equal(got, three) {
		t.Errorf("members %q, %v", got, err)
	}
	(&Process{Env: e}).rememberNodes()
	if got, err := e.members(); err != nil || len(got) > 0 {
		t.Errorf("members of a node that was alone: %q, %v", got, err)
	}
}
