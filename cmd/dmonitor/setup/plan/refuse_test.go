package plan

import (
	"slices"
	"testing"
)

func TestWhoMayTakeOverTheHistory(t *testing.T) {
	t.Parallel()
	const three, old = "a b c", "their history may be old"
	// says gives c a trouble, and tells whether a, which leaves, sees c.
	says := func(trouble string, aSeesC bool) func([]Machine) {
		return func(machines []Machine) {
			machines[2].View.Trouble = trouble
			machines[0].View.Nodes[2].Up = aSeesC
		}
	}
	wantPlans(t, []scene{
		{rule: "a node with a majority", before: three, seen: says("", false), line: three, want: remove("a", "b"), steps: anySteps},
		{rule: "one that the leaving node sees", before: three, seen: says("no leader", true), line: three, want: remove("a", "b"), steps: anySteps},
		{rule: "not one that is cut off", before: three, seen: says("no leader", false), line: three, want: remove("a", "b"), refusal: old},
		{
			rule: "nor if nobody answers", before: "a b", line: "a b", want: remove("a"), refusal: old,
			seen: func(machines []Machine) { machines[0].View, machines[1].View = nil, nil },
		},
		{
			rule: "nor one that has stopped since it was seen", before: "a b", line: "a b", want: remove("a"), refusal: old,
			seen: func(machines []Machine) { machines[1].Active, machines[1].View = false, nil },
		},
		{
			rule: "a cluster without a key needs one, too", before: "a b", line: "a b", want: remove("a"), refusal: old,
			change: all(stop("b"), on([]string{"a", "b"}, func(m *Machine) { m.Keys = nil })),
		},
	})
}

func TestWhichMachinesAreRefused(t *testing.T) {
	t.Parallel()
	const wasNode, isProber = "p is or was a node", "p is a remote prober"
	p := func(change func(*Machine)) func(*world) { return on([]string{"p"}, change) }
	loopback := func(name string) func(*world) { return func(w *world) { w.at(name).Address = "127.0.0.1:2929" } }
	wantPlans(t, []scene{
		{rule: "one that reads other files", change: setEnv("DMONITOR_CONFIG", "/srv", "a"), line: "a", refusal: "a has DMONITOR_CONFIG"},
		{rule: "a remote prober with a history", before: "a", change: p(func(m *Machine) { m.Member = true }), line: "a +p", refusal: wasNode},
		{
			rule: "or with only an applied folder", before: "a", line: "a +p", refusal: wasNode,
			seen: func(all []Machine) {
				all[1].Unit = NodeUnit
				all[1].View = &View{Sources: []Source{{Kind: "applied"}}}
			},
		},
		{rule: "or with a list", before: "a", change: p(func(m *Machine) { m.List = []string{"x:1", "y:1"} }), line: "a +p", refusal: wasNode},
		{rule: "or with a key", before: "a", change: p(func(m *Machine) { m.Keys = []string{"key"} }), line: "a +p", refusal: wasNode},
		{rule: "or that monitors alone", before: "a", change: p(func(m *Machine) { m.HasFiles, m.Unit = true, NodeUnit }), line: "a +p", refusal: wasNode},
		{
			rule: "not one whose package has only started by itself", before: "a", change: p(func(m *Machine) { m.Unit = NodeUnit }),
			line: "a +p", steps: anySteps,
		},
		{
			rule: "a remote prober of another cluster", before: "a +p", change: p(func(m *Machine) { m.Creds.Key = "other" }),
			line: "a +p", refusal: "another cluster key (other)",
		},
		{rule: "a node with a remote prober's unit", before: "a", change: p(func(m *Machine) { m.Unit = ProberUnit }), line: "a p", refusal: isProber},
		{rule: "or with its variable", before: "a", change: setEnv(URLVar, "nats://a.test", "p"), line: "a p", refusal: isProber},
		{rule: "not a single machine on loopback", change: loopback("a"), line: "a", steps: anySteps},
		{
			rule: "an empty machine at the address of a node that is up", before: "a b c", line: "a b c", refusal: "c would replace the node at c.test",
			seen: func(machines []Machine) { machines[2] = newWorld().look("c")[0] },
		},
		{
			rule: "keys of which only one node accepts both", before: "a b", line: "a b", refusal: "different cluster keys",
			change: func(w *world) { w.at("a").Keys = []string{"new", "key"} },
		},
		{
			rule: "not a node whose own list is unrelated, if it has no history", before: "a b", line: "a b c x y", steps: anySteps,
			change: func(w *world) { w.at("c").List = []string{address("x"), address("y")} },
		},
	})
}

func TestWhoseOwnKeyIsRemoved(t *testing.T) {
	t.Parallel()
	for rule, c := range map[string]struct {
		view *View
		want bool
	}{
		"that of a node without sources":  {&View{Sources: []Source{}}, true},
		"not with an applied folder":      {&View{Sources: []Source{{Kind: "applied"}}}, false},
		"nor with files that it has lost": {&View{Sources: []Source{{Kind: "old"}}}, false},
		"nor if it doesn't list them":     {&View{}, false},
		"nor if it is stopped":            {nil, false},
	} {
		m := *newWorld().at("a")
		m.OwnKey = "own"
		m.Single = true
		m.View = c.view
		p, err := Make([]Machine{m}, Want{Programs: debs("1")})
		if err != nil {
			t.Fatal(err)
		}
		if got := slices.ContainsFunc(p.Steps, func(s Step) bool { return s.DropsOwnKey }); got != c.want {
			t.Errorf("%s: got %t", rule, got)
		}
	}
}

func TestWhoGetsANewKey(t *testing.T) {
	t.Parallel()
	newKey := func(want bool) func(*Plan) bool { return func(p *Plan) bool { return p.NewKey == want } }
	wantPlans(t, []scene{
		{rule: "a new cluster", line: "a b", steps: anySteps, holds: newKey(true)},
		{
			rule: "also if unused machines have their own", line: "a b", steps: anySteps, holds: newKey(true),
			change: on([]string{"a", "b"}, func(m *Machine) { m.OwnKey = "of " + m.Target }),
		},
		{
			rule: "not if a used node can pass on its own", line: "a b", steps: anySteps,
			holds: func(p *Plan) bool { return !p.NewKey && p.KeyFrom.OwnKey == "used" },
			change: func(w *world) {
				w.at("a").OwnKey = "unused"
				w.at("b").OwnKey = "used"
				w.at("b").HasFiles = true
			},
		},
		{rule: "not one that has a key", before: "a b", line: "a b c", steps: anySteps, holds: newKey(false)},
		{
			rule: "nor one that runs without", before: "a b", change: on([]string{"a", "b"}, func(m *Machine) { m.Keys = nil }),
			line: "a b", holds: newKey(false),
		},
		{
			rule: "but one that has only been listed", line: "a b", steps: anySteps, holds: newKey(true),
			change: func(w *world) { w.at("a").List = []string{address("a"), address("b")} },
		},
	})
}
