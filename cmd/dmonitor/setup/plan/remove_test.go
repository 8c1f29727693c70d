package plan

import (
	"slices"
	"strings"
	"testing"
)

// leaves returns the rule that the plan removes these, and no others.
func leaves(names string) func(*Plan) bool {
	return func(p *Plan) bool { return strings.Join(p.Leaving, " ") == names }
}

// unlistD takes d out of the lists of a, b and c, as a run does that is interrupted then.
func unlistD(w *world) {
	on([]string{"a", "b", "c"}, func(m *Machine) { m.List = m.List[:3] })(w)
}

func TestWhatRemoveNames(t *testing.T) {
	t.Parallel()
	const four, stopsD, forgetsD = "a b c d", "list:a list:b list:c stop:d forget:a", "list:a list:b list:c forget:a"
	const unknown = "no such node"
	d := func(change func(*Machine)) func(*world) { return on([]string{"d"}, change) }
	bySSH := d(func(m *Machine) { m.Target = "root@192.0.2.1" })
	source := func(name string) func(*world) {
		return func(w *world) { w.sources[name] = Source{Name: name, Kind: "node"} }
	}
	wantPlans(t, []scene{
		{rule: "a machine by its node's name", before: four, change: bySSH, line: four, want: remove("d"), steps: stopsD, holds: leaves("d")},
		{rule: "or by its line", before: four, change: bySSH, line: four, want: remove("d.test"), steps: stopsD, holds: leaves("d")},
		{
			rule: "or as ssh reaches it", before: four, change: bySSH, line: "a b c -d", want: remove("root@192.0.2.1"), steps: stopsD,
			says: "d keeps its data and the cluster key", not: ProberUnit,
		},
		{
			rule: "even if ssh fails", before: four, line: "a b c -d", want: remove("root@192.0.2.1"), steps: forgetsD, holds: leaves("d"),
			change: all(bySSH, stop("d"), d(func(m *Machine) { m.Unreachable = "timed out" })),
		},
		{
			rule: "an empty machine at the node's address isn't set up", before: four, change: all(empty("d"), bySSH), line: four, want: remove("d"),
			steps: forgetsD,
		},
		{
			rule: "other machines must still be reached", before: four, change: func(w *world) { w.at("b").Unreachable = "timed out" }, line: four,
			want: remove("d"), refusal: "b: timed out",
		},
		{rule: "the first line", before: four, change: stop("a"), line: "b c d", want: remove("a.test"), steps: anySteps, holds: leaves("a")},
		{
			rule: "a line whose node nobody knows", before: "a b c", change: stop("a", "b", "c"), line: "a b", want: remove("c.test"),
			steps: "list:a start:a list:b start:b", says: "doesn't say which files c.test has",
		},
		{
			rule: "the host of a node that has lost its line", before: four, change: unlistD, line: "a b c", want: remove("root@d.test"),
			refusal: "d still runs",
		},
		{rule: "a listed node isn't taken for a host with its name", before: four, line: "a b c", want: remove("root@d.other"), refusal: unknown},
		{rule: "nor is a remote prober", before: "a b c +p", line: "a b c", want: remove("root@p.other"), refusal: unknown},
		{
			rule: "a node of which only the source is left", before: four, change: all(unlistD, stop("d")), line: "a b c", want: remove("d.test"),
			steps: "forget:a", holds: leaves("d"),
		},
		{
			rule: "its name may be the whole host", before: "a b c", change: source("d-test"), line: "a b c", want: remove("d.test"),
			steps: "forget:a", holds: leaves("d-test"),
		},
		{
			rule: "the node with that line comes before such a guess", before: four, change: all(stop("d"), source("d-test")), line: "a b c",
			want: remove("d.test"), steps: forgetsD, holds: leaves("d"),
		},
		{rule: "an applied source is no node", before: "a b c", change: applied(Source{}), line: "a b c", want: remove("git"), refusal: unknown},
		{
			rule: "a machine that has only the cluster's key left", before: four, line: "a b c -d", want: remove("d"), steps: "stop:d", says: "d keeps its data",
			change: all(unlistD, stop("d"), func(w *world) { delete(w.sources, "d") }),
		},
		{rule: "a mistyped line gets a guess", before: four, line: four, want: remove("d.tesd"), refusal: "did you mean d.test?"},
	})
}

func TestARemovalThatHasHappened(t *testing.T) {
	t.Parallel()
	const four, already = "a b c d", "has been removed already"
	reinstalled := all(withoutA, empty("a"), func(w *world) { w.at("a").Target, w.at("a").Address = "root@192.0.2.1", "192.0.2.1:2929" })
	dead := all(stop("d"), func(w *world) { _, _ = w.carryOut("a b c", remove("d"), -1) }) // TestWhatRemoveNames has its steps.
	wantPlans(t, []scene{
		{
			rule: "the machine still has the key", before: four, change: withoutA, line: four, want: remove("a"), says: already,
			not: "ssh", holds: leaves(""),
		},
		{rule: "the lists name its line", before: four, change: withoutA, line: "b c d", want: remove("root@a.test"), says: already},
		{rule: "or its name", before: four, change: reinstalled, line: "b c d -a", want: remove("root@192.0.2.1"), says: already},
		{rule: "also that of a dead node", before: four, change: dead, line: "a b c", want: remove("d"), says: already},
		{rule: "that says nothing about other names", before: four, change: withoutA, line: "b c d", want: remove("x"), refusal: "no such node"},
	})
}

func TestRemovingARemoteProber(t *testing.T) {
	t.Parallel()
	const withP = "a b c +p"
	revoked := func(w *world) { w.at("a").Revoked = []string{"p"} }
	wantPlans(t, []scene{
		{
			rule: "its credentials name it", before: withP, change: func(w *world) { w.at("p").Creds.Name = "edge" }, line: withP, want: remove("edge"),
			steps: "revoke:a stop:edge forget:a", not: "only counts the nodes",
		},
		{
			rule: "its own unit is stopped", before: withP, line: "a b c -p", want: remove("p"), steps: "revoke:a stop:p forget:a",
			says: "stop and disable dmonitor-prober", not: "keeps its data",
		},
		{
			rule: "ssh needn't reach it", before: withP, change: func(w *world) { w.at("p").Unreachable = "timed out" }, line: withP, want: remove("p"),
			steps: "revoke:a forget:a",
		},
		{
			rule: "a stopped one is known by its credentials", before: withP, change: stop("p"), line: withP, want: remove("p"),
			steps: "revoke:a stop:p", not: "which files",
		},
		{
			rule: "without them it is a stranger", before: withP, change: func(w *world) { w.at("p").Creds = nil }, line: withP,
			want: remove("p"), refusal: "no such node",
		},
		{rule: "they are revoked once", before: withP, change: all(stop("p"), revoked), line: withP, want: remove("p"), steps: "stop:p"},
		{rule: "and again if it is up with newer ones", before: withP, change: revoked, line: "a b c", want: remove("p"), steps: "revoke:a forget:a"},
	})
}

func TestWhenARemovedNodeIsForgotten(t *testing.T) {
	t.Parallel()
	const four, kept = "a b c d", "list:a list:b list:c stop:d"
	source := func(s Source) func(*world) {
		s.Name, s.Kind = "d", "node"
		return func(w *world) { w.sources["d"] = s }
	}
	wantPlans(t, []scene{
		{
			rule: "also if it has no source", before: four, change: func(w *world) { delete(w.sources, "d") }, line: four,
			want: remove("d"), steps: kept + " forget:a",
		},
		{
			rule: "not if the sources are unknown", before: four, change: noSources, line: four, want: remove("d"), steps: kept,
			says: "doesn't say which files d has",
		},
		{
			rule: "nor if its recipients aren't stored", before: four, change: source(Source{Recipients: 1}), line: four, want: remove("d"),
			steps: kept, says: "doesn't have its files. Copy",
		},
		{
			rule: "nor if the machine has other files that aren't", before: four, line: four, want: remove("d"), steps: kept, says: "its files (too big)",
			change: all(source(Source{NoFiles: "too big"}), func(w *world) { w.at("d").HasFiles = true }),
		},
		{
			rule: "of two nodes, one leaves, and the other goes on", before: "a b", line: "a b", want: remove("b"),
			steps: "list:a stop:b forget:a",
			holds: func(p *Plan) bool { return slices.Equal(p.Steps[0].Removed, []string{"b", "b.test"}) },
		},
	})
}

func TestRemovingHalfNeedsToKnowWhoCounts(t *testing.T) {
	t.Parallel()
	const four = "a b c d"
	of13 := inViews(func(v *View) { v.InMajority = nil })
	wantPlans(t, []scene{
		{rule: "today's nodes say it", before: four, line: four, want: remove("c", "d"), steps: anySteps},
		{rule: "those of 1.3 don't", before: four, seen: of13, line: four, want: remove("c", "d"), refusal: "none says who counts"},
		{rule: "they needn't if a majority stays", before: four, seen: of13, line: four, want: remove("d"), steps: anySteps},
		{rule: "a prober that leaves, too, never counted", before: "a b c +p", seen: of13, line: "a b c", want: remove("c", "p"), steps: anySteps},
	})
}
