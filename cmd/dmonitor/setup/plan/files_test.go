package plan

import (
	"fmt"
	"slices"
	"testing"
)

func TestWhichNodeGetsFiles(t *testing.T) {
	t.Parallel()
	const four = "a b c d"
	bus := func(name string) func(*world) { return func(w *world) { w.at(name).Unit = BusUnit } }
	old := func(sources ...Source) func(*world) {
		return func(w *world) {
			for _, s := range sources {
				w.sources[s.Name] = s
			}
		}
	}
	endsOn := func(name string) func(*Plan) bool {
		return func(p *Plan) bool { return p.Steps[len(p.Steps)-1].On.Name == name }
	}
	lends := func(name string) func(*Plan) bool {
		return func(p *Plan) bool {
			return slices.ContainsFunc(p.Steps, func(s Step) bool { return s.Do == CopyFiles && s.From.Name == name })
		}
	}
	wantPlans(t, []scene{
		{rule: "new ones don't go to a node that only runs the bus", change: bus("a"), line: "a b", steps: anySteps, holds: endsOn("b")},
		{rule: "the node with the files is the heir", before: four, line: "b a c d", want: remove("d"), steps: anySteps, holds: endsOn("a")},
		{rule: "unless it can't ask the cluster", before: four, change: stop("a"), line: four, want: remove("d"), steps: anySteps, holds: endsOn("b")},
		{
			rule: "a node that only runs the bus is none", before: four, change: all(stop("a"), bus("b")), line: four, want: remove("d"),
			steps: anySteps, holds: endsOn("c"),
		},
		{
			rule: "a replacement gets them from a node with tar", before: "a b c", line: "a b c", steps: anySteps, holds: lends("c"),
			change: all(empty("a"), func(w *world) { w.at("b").NoTar = true }),
		},
		{rule: "that answers", before: four, change: all(empty("a"), stop("b")), line: four, steps: anySteps, holds: lends("c")},
		{
			rule: "one that has started without them gets the latest old source", before: "a b c", line: "a b c", steps: "restore:b", says: "files of b.old2 from",
			change: old(Source{Name: "b.old", Kind: "old", Files: 2}, Source{Name: "b.old2", Kind: "old", Files: 2}),
		},
		{rule: "not an empty one", before: "a b c", change: old(Source{Name: "b.old", Kind: "old", Files: 1}), line: "a b c"},
		{rule: "nor an applied one with such a name", before: "a b c", change: old(Source{Name: "b.old", Kind: "applied", Files: 2}), line: "a b c"},
		{rule: "a node with files gets none", before: "a b c", change: old(Source{Name: "a.old", Kind: "old", Files: 2}), line: "a b c"},
	})
}

func TestWhenTheSecretOfJobsIsCreated(t *testing.T) {
	t.Parallel()
	const three = "a b c"
	lacks := func(w *world) {
		w.at("a").Files = nil
		w.publish(w.at("a"))
	}
	wantPlans(t, []scene{
		{rule: "if the sources are unknown, the step asks again", before: three, change: all(lacks, noSources), line: three, steps: "ping:a"},
		{
			rule: "without a key, nodes can't share it", before: three,
			change: all(lacks, on([]string{"a", "b", "c"}, func(m *Machine) { m.Keys = nil })), line: three,
		},
	})
}

func TestWhoIsWarnedOfOldFiles(t *testing.T) {
	t.Parallel()
	const four, warning = "a b c d", "a was a node before"
	a := func(change func(*Machine)) func(*world) { return on([]string{"a"}, change) }
	forgotten := func(w *world) { delete(w.sources, "a") }
	files := func(n int) func(*world) {
		return all(withoutA, a(func(m *Machine) {
			m.Files = nil
			for i := range n {
				m.Files = append(m.Files, fmt.Sprint("f", i+1))
			}
		}))
	}
	wantPlans(t, []scene{
		{rule: "a listed node whose source is gone", before: four, change: all(stop("a"), forgotten), line: four, steps: anySteps, says: warning},
		{rule: "not one whose source is there", before: four, change: stop("a"), line: four, steps: anySteps, not: warning},
		{rule: "nor one that runs", before: four, change: forgotten, line: four, not: warning},
		{
			rule: "if the sources are unknown, a node without a line", before: four, change: all(withoutA, noSources), line: four,
			steps: anySteps, says: warning,
		},
		{rule: "but not one with a line", before: four, change: all(stop("a"), noSources), line: four, steps: anySteps, not: warning},
		{
			rule: "nor one that has gone on alone", before: "a", change: all(stop("a"), a(func(m *Machine) { m.Member = true })),
			line: "a", steps: anySteps, not: warning,
		},
		{rule: "nor one that never was a member", before: "b c d", change: a(func(m *Machine) { m.write("f") }), line: four, steps: anySteps, not: warning},
		{
			rule: "nor one that only runs the bus", before: four, change: all(withoutA, a(func(m *Machine) { m.Unit = BusUnit })),
			line: four, steps: anySteps, not: warning,
		},
		{rule: "nor one without files", before: four, change: files(0), line: four, steps: anySteps, not: warning},
		{rule: "the warning names twenty files", before: four, change: files(20), line: four, steps: anySteps, says: "f19, f20. To avoid"},
		{rule: "and counts the rest", before: four, change: files(22), line: four, steps: anySteps, says: "f19, f20 and 2 more. To avoid"},
	})
}

func TestWhenTheMailSettingsAreWritten(t *testing.T) {
	t.Parallel()
	const three, hides = "a b c", "wins over it as a whole"
	server := Want{Mail: Mail{URL: "smtp://mail.test"}}
	has := func(m Mail) func(*world) { return func(w *world) { w.at("a").Mail = &m } }
	wantPlans(t, []scene{
		{rule: "for another sender", before: three, change: has(Mail{From: "old@x"}), line: three, want: Want{Mail: Mail{From: "new@x"}}, steps: "mail:a"},
		{rule: "not for the same one", before: three, change: has(Mail{From: "old@x"}), line: three, want: Want{Mail: Mail{From: "old@x"}}},
		{rule: "nor if none is given", before: three, change: has(Mail{From: "old@x"}), line: three},
		{rule: "a first cluster.yaml hides nothing", before: three, line: three, want: server, steps: "mail:a", not: hides},
		{rule: "it may hide that of a node that isn't named", before: three, line: "a b", want: server, steps: "mail:a", says: hides},
		{rule: "or of an applied source", before: three, change: applied(Source{}), line: three, want: server, steps: "mail:a", says: hides},
		{rule: "a changed one hides nothing new", before: three, change: has(Mail{}), line: "a b", want: server, steps: "mail:a", not: hides},
		{
			rule: "a note says that they belong into git", before: three, change: applied(Source{ClusterFile: true}), line: three, want: server,
			says: "the mail settings aren't written, because cluster.yaml is in the source git",
		},
		{
			rule: "or that a lost file may have them", before: three, change: all(empty("a"), noSources), line: three, want: server,
			steps: anySteps, says: "over one that a had",
		},
		{
			rule: "a node's variable wins over them", before: three, change: setEnv(smtpVar, "x", "b"), line: three, want: server,
			steps: "mail:a", says: "b ignores --smtp", not: "a ignores",
		},
		{rule: "which is no news without --smtp", before: three, change: setEnv(smtpVar, "x", "b"), line: three, not: "ignores"},
	})
}

func TestPasswordIsForOneServer(t *testing.T) {
	t.Parallel()
	const url = "smtp://ann@mail.test"
	for _, c := range []struct {
		rule       string
		have, want Mail
		asks       bool
	}{
		{"another server doesn't get the stored one", Mail{URL: "smtp://ann@old.test", Password: true}, Mail{URL: url, Login: true}, true},
		{"the same server does", Mail{URL: url, Password: true}, Mail{URL: url, From: "new@x", Login: true}, false},
		{"unless none is stored", Mail{URL: url}, Mail{URL: url, Login: true}, true},
		{"one may be given", Mail{}, Mail{URL: url, Login: true, Password: true}, false},
		{"a server without a login needs none", Mail{}, Mail{URL: "smtp://mail.test"}, false},
	} {
		w := running("a")
		w.at("a").Mail = &c.have
		if p, err := Make(w.look("a"), Want{Mail: c.want}); err != nil || !p.Has(WriteMail) || p.NeedsPassword != c.asks {
			t.Errorf("%s: %+v, %v", c.rule, p, err)
		}
	}
}
