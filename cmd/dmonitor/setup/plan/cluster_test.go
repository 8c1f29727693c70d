package plan

import (
	"slices"
	"strings"
	"testing"
)

func TestWhoseListAndViewCount(t *testing.T) {
	t.Parallel()
	listsX := func(name string) func(*world) {
		return func(w *world) { w.at(name).List = append(slices.Clone(w.at(name).List), address("x")) }
	}
	wantPlans(t, []scene{
		{rule: "a stopped node may have missed a removal", before: "a b c", change: all(listsX("c"), stop("c")), line: "a b c", steps: "list:c start:c"},
		{
			rule: "its list counts if no node runs", before: "a b c", change: stop("a", "b", "c"), line: "a b", steps: "start:a start:b",
			says: "also lists c.test",
		},
		{
			rule: "that of a node that leaves doesn't", before: "a b c d", change: listsX("d"), line: "a b c d", want: remove("d"),
			steps: "list:a list:b list:c stop:d forget:a",
		},
		{
			rule: "a node is up if any other one sees it", before: "a b c", line: "b c", want: remove("a"), refusal: "a still runs",
			seen: func(machines []Machine) { machines[0].View.Nodes[0] = Peer{Name: "a", Address: address("a")} },
		},
	})
}

func TestHowAMachineIsFoundInTheList(t *testing.T) {
	t.Parallel()
	const other = "192.0.2.1:2929"
	a := func(change func(*Machine)) func([]Machine) {
		return func(machines []Machine) { change(&machines[0]) }
	}
	wantPlans(t, []scene{
		{
			rule: "by another of its addresses", before: "a b c", change: empty("a"), line: "a b c", steps: "install:a key:a copy:a list:a start:a",
			seen: a(func(m *Machine) { m.Address, m.Aliases = other, []string{address("a")} }),
		},
		{
			rule: "by its name, even if it has lost its list", before: "a b c", line: "a b c", steps: "list:a start:a!",
			seen: a(func(m *Machine) { m.Address, m.List = other, nil }),
		},
		{
			rule: "an address on the command line isn't overruled", before: "a b c", line: "a b c", refusal: "write root@a=a.test; otherwise",
			seen: a(func(m *Machine) { m.Target, m.Address, m.Fixed = "root@a=192.0.2.1", other, true }),
		},
		{
			rule: "a node that only runs the bus goes on doing that", before: "a b c", line: "a b c", steps: "start:c", says: "start dmonitor-bus",
			change: all(stop("c"), func(w *world) { w.at("c").Unit = BusUnit }),
		},
	})
}

func TestWhatAMachineIsCalled(t *testing.T) {
	t.Parallel()
	host := func(hostname string, names ...string) func(*world) {
		return on(names, func(m *Machine) { m.Hostname = hostname })
	}
	localhost := func(name string, change func(*Machine)) func(*world) {
		return all(host("localhost", name), on([]string{name}, change))
	}
	hasSource := func(kind string) func([]Machine) {
		return func(machines []Machine) { machines[0].View = &View{Sources: []Source{{Name: "s", Kind: kind}}} }
	}
	prober, unlisted := withPeer(Peer{Name: "edge", Up: true}), withPeer(Peer{Name: "edge", Up: true, Member: true})
	for _, c := range []struct {
		scene
		names string
	}{
		{scene{rule: "its host name", change: host("web", "a"), line: "a"}, "web"},
		{scene{rule: "localhost says nothing, so the address does", change: host("localhost", "a"), line: "a"}, "a"},
		{scene{rule: "a node that isn't named has its name", before: "a b c", change: host("c", "p"), line: "a b +p"}, "a b p"},
		{scene{rule: "a new node doesn't take a remote prober's", before: "a b", change: host("edge", "c"), seen: prober, line: "a b c"}, "a b c"},
		{scene{rule: "a reinstalled remote prober gets its name back", before: "a b", change: host("edge", "p"), seen: withPeer(Peer{Name: "edge"}), line: "a b +p"}, "a b edge"},
		{scene{rule: "a new node takes that of one without a line", before: "a b", change: host("edge", "c"), seen: unlisted, line: "a b c"}, "a b edge"},
		{scene{rule: "the whole address, if its first label is taken", line: "a b", change: all(host("debian", "a", "b"), func(w *world) {
			w.at("a").Address, w.at("b").Address = "mon.one.test:2929", "mon.two.test:2929"
		})}, "mon mon-two-test"},
		{scene{rule: "one with files keeps any name", change: localhost("a", func(m *Machine) { m.HasFiles = true }), line: "a"}, "localhost"},
		{scene{rule: "so does one with an applied source", change: host("localhost", "a"), seen: hasSource("applied"), line: "a"}, "localhost"},
		{scene{rule: "or with checks from the web page", change: host("localhost", "a"), seen: hasSource("page"), line: "a"}, "localhost"},
		{scene{rule: "or with a list", change: localhost("a", func(m *Machine) { m.List = []string{address("a"), address("b")} }), line: "a b"}, "localhost b"},
		{scene{rule: "or with a name from people", change: setEnv(NodeVar, "localhost", "a"), line: "a"}, "localhost"},
		{scene{rule: "or with credentials", before: "a +p", change: func(w *world) { w.at("p").Creds.Name = "localhost" }, line: "a +p"}, "a localhost"},
		{scene{rule: "a replacement gets any name of the lost node", before: "a b c", line: "a b c", change: all(empty("c"), func(w *world) {
			w.names[address("c")] = "localhost"
		})}, "a b localhost"},
		{scene{rule: "a machine with files replaces nobody", before: "a b c", line: "a b c", change: all(empty("c"), host("web", "c"), func(w *world) {
			w.at("c").HasFiles = true
		})}, "a b web"},
	} {
		p, err := c.plan()
		if err != nil {
			t.Errorf("%s: %v", c.rule, err)
			continue
		}
		var names []string
		for _, place := range slices.Concat(p.Nodes, p.Probers) {
			names = append(names, place.Name)
		}
		if got := strings.Join(names, " "); got != c.names {
			t.Errorf("%s: got %q, want %q", c.rule, got, c.names)
		}
	}
}

func TestElsewhere(t *testing.T) {
	t.Parallel()
	w := running("a", "b", "c", "d", "+p")
	w.at("d").Active = false
	for _, c := range []struct{ rule, line, remove, want string }{
		{"a node that runs must be stopped", "a b", "c", "c.test"},
		{"setup reaches a machine that is named", "a b c", "c", ""},
		{"a node that is down needs no stop", "a b c", "d", ""},
		{"nor does a remote prober", "a b c", "p", ""},
		{"without a plan nobody is stopped", "a", "a", ""},
	} {
		if got := strings.Join(Elsewhere(w.look(c.line), remove(c.remove)), " "); got != c.want {
			t.Errorf("%s: got %q", c.rule, got)
		}
	}
}
