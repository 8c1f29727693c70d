package plan

import (
	"slices"
	"testing"
)

func TestWhichNodesAreStarted(t *testing.T) {
	t.Parallel()
	const three = "a b c"
	c := func(change func(*Machine)) func([]Machine) {
		return func(machines []Machine) { change(&machines[2]) }
	}
	wantPlans(t, []scene{
		{rule: "one that wouldn't start with its machine", before: three, seen: c(func(m *Machine) { m.Enabled = false }), line: three, steps: "start:c"},
		{
			rule: "one that has a list, but has never joined", before: three, seen: c(func(m *Machine) { m.Member, m.View = false, nil }),
			line: three, steps: "start:c",
		},
		{rule: "not if it answers", before: three, seen: c(func(m *Machine) { m.Member = false }), line: three},
		{rule: "nor a member that is silent", before: three, seen: c(func(m *Machine) { m.View = nil }), line: three},
		{
			rule: "a stopped one keeps its version without --upgrade", before: three, change: stop("c"), line: three,
			want: Want{Programs: debs("2")}, steps: "start:c",
		},
		{
			rule: "the history is safe if the first node starts first", before: three, change: all(empty("b"), stop("a")), line: three,
			steps: "install:b key:b start:a list:b start:b",
		},
	})
}

func TestWhatIsUpgraded(t *testing.T) {
	t.Parallel()
	const three, five = "a b c", "a b c d e"
	unpackaged := func(w *world) { w.at("a").Packaged, w.at("a").Sum = false, "old" }
	program := func(arch, sum string) []Program { return []Program{{Arch: arch, Version: "1", Sum: sum}} }
	mayFail := func(n int) func(*world) { return func(w *world) { w.copies = &Copies{MayFail: n} } }
	outdated := func(want bool) func(*Plan) bool { return func(p *Plan) bool { return p.Outdated == want } }
	const fourSafely = "upgrade:a upgrade:b upgrade:c upgrade:d"
	wantPlans(t, []scene{
		{
			rule: "a package by its version", before: "a", line: "a", want: upgrade("2"), steps: "upgrade:a!", says: "upgrade from 1 to 2",
			holds: outdated(false),
		},
		{rule: "only with --upgrade", before: "a", line: "a", want: Want{Programs: debs("2")}, holds: outdated(true)},
		{
			rule: "a program by its sum", before: "a", change: unpackaged, line: "a",
			want: Want{Programs: program("amd64", "new"), Upgrade: true}, steps: "upgrade:a!",
		},
		{rule: "not if that is the same", before: "a", change: unpackaged, line: "a", want: Want{Programs: program("amd64", "old"), Upgrade: true}},
		{
			rule: "not without a program for the machine", before: "a", change: unpackaged, line: "a",
			want: Want{Programs: program("arm64", "new")}, holds: outdated(false),
		},
		{
			rule: "no package upgrades a program", before: "a", change: unpackaged, line: "a", want: Want{Programs: debs("2")},
			says: "a has dmonitor without a package",
		},
		{
			rule: "a node that runs outside the cluster comes first, and costs nothing", before: three, line: three, want: upgrade("2"),
			seen: inViews(func(v *View) { v.Nodes[2].Up = false }), steps: "upgrade:c upgrade:a upgrade:b",
			holds: func(p *Plan) bool { return p.Steps[0].Down && !p.Steps[1].Down },
		},
		{rule: "of five nodes, one may be down", before: five, change: stop("e"), line: "a b c d", want: upgrade("2"), steps: fourSafely},
		{rule: "also if the copies say so", before: five, change: all(stop("e"), mayFail(1)), line: "a b c d", want: upgrade("2"), steps: fourSafely},
		{rule: "if all are up, missing copies are no risk", before: "a b c d", change: mayFail(0), line: "a b c d", want: upgrade("2"), steps: fourSafely},
		{
			rule: "a risk of several steps is said once", before: "a b", line: "a b", want: upgrade("2"), steps: "upgrade:a! upgrade:b!",
			holds: func(p *Plan) bool { return slices.Equal(p.Risks(), []string{p.Steps[0].Risk}) },
		},
		{
			rule: "steps without one add none", line: "a", steps: anySteps, says: "install the package 1",
			holds: func(p *Plan) bool { return len(p.Risks()) == 0 },
		},
	})
}

func TestWhatARemoteProberNeeds(t *testing.T) {
	t.Parallel()
	const withP = "a b c +p"
	p := func(change func(*Machine)) func(*world) { return on([]string{"p"}, change) }
	stale := p(func(m *Machine) { m.Stale = true })
	revoked := func(w *world) { w.at("a").Revoked = []string{"p"} }
	lockedOut := inViews(func(v *View) { v.Nodes[3].Up = false })
	wantPlans(t, []scene{
		{rule: "the path of its credentials", before: "a b c", line: withP, steps: anySteps, says: CredsVar + "=" + CredsFile},
		{
			rule: "the port of each node", before: "a b c", change: setEnv(ClientVar, ":5000", "a"), line: withP, steps: anySteps,
			says: "a.test:5000,nats://b.test:4222",
		},
		{rule: "a start if it is stopped", before: withP, change: stop("p"), line: withP, steps: "start:p"},
		{rule: "or isn't enabled", before: withP, change: p(func(m *Machine) { m.Enabled = false }), line: withP, steps: "start:p"},
		{rule: "new credentials if the revoked ones lock it out", before: withP, change: revoked, seen: lockedOut, line: withP, steps: "creds:p"},
		{rule: "not if it is up", before: withP, change: revoked, line: withP},
		{rule: "nor if it hasn't tried them", before: withP, change: all(revoked, stop("p")), line: withP, steps: "start:p"},
		{rule: "an upgrade after the nodes", before: withP, line: withP, want: upgrade("2"), steps: "upgrade:a upgrade:b upgrade:c upgrade:p"},
		{rule: "only with --upgrade", before: withP, change: stale, line: withP, want: Want{Programs: debs("2")}},
		{
			rule: "a restart if it runs a replaced program", before: withP, change: stale, line: withP, want: upgrade("1"),
			steps: "restart:p", not: "only counts",
		},
		{
			rule: "or lacks a new node", before: withP, line: withP + " d",
			steps: "install:d key:d vars:d list:d start:d list:a list:b list:c set:p restart:p",
		},
		{
			rule: "a new node lets it in, even if it isn't named", before: "a b c", seen: withPeer(Peer{Name: "p", Up: true}), line: "a b c d",
			steps: "install:d key:d set:d list:d start:d list:a list:b list:c", says: "set DMONITOR_CLIENT_LISTEN=:4222",
		},
	})
}

func TestWhatIsNoted(t *testing.T) {
	t.Parallel()
	const three, plugins, alone, counts = "a b c", "Copy them to the new nodes", "nodes have run alone", "only counts the nodes that are up"
	hasPlugins := func(w *world) { w.at("a").HasPlugins = true }
	hasFiles := func(names ...string) func(*world) { return on(names, func(m *Machine) { m.HasFiles = true }) }
	wantPlans(t, []scene{
		{
			rule: "what a replacement lacks", before: three, change: empty("a"), line: three, steps: anySteps,
			says: "a doesn't get what only the old machine had",
		},
		{
			rule: "plugins that new nodes lack", before: three, change: hasPlugins, line: three + " d", steps: anySteps,
			says: "a has plugins", not: "b has plugins",
		},
		{rule: "not without new nodes", before: three, change: hasPlugins, line: three, not: plugins},
		{rule: "nor on a single one", before: "a", change: hasPlugins, line: "a", not: plugins},
		{rule: "that two single nodes keep one history", change: hasFiles("a", "b"), line: three, steps: anySteps, says: "2 " + alone},
		{rule: "not for one", before: "a", line: three, steps: anySteps, not: alone},
		{rule: "nor for members", before: three, change: hasFiles("a", "b"), line: three, not: alone},
		{rule: "that the copies are unknown at a restart", before: three, line: three + " +p", steps: anySteps, says: counts},
		{rule: "or at a stop", before: three + " d", line: three + " d", want: remove("d"), steps: anySteps, says: counts},
		{rule: "not at other steps", before: three, line: three + " d", steps: anySteps, not: counts},
		{rule: "nor for a single node", before: "a", line: "a", want: upgrade("2"), steps: anySteps, not: counts},
		{
			rule: "nor if they are known", before: three, change: func(w *world) { w.copies = &Copies{} }, line: three, want: upgrade("2"),
			steps: anySteps, not: counts,
		},
		{rule: "no node is missing if all are named", before: three, line: three, not: "also lists"},
	})
}
