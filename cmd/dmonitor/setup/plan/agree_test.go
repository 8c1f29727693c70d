package plan

import (
	"slices"
	"strings"
	"testing"
)

// oneSite returns a cluster of a, b and c in one rack, with setup's line.
func oneSite(t *testing.T) *world {
	t.Helper()
	w := running("a")
	for _, name := range []string{"a", "b", "c"} {
		w.at(name).Env[siteVar] = "rack"
	}
	mustCarryOut(t, w, "a b c")
	marked("a", "b", "c")(w)
	return w
}

func mustCarryOut(t *testing.T, w *world, line string) *Plan {
	t.Helper()
	p, err := w.carryOut(line, Want{Programs: debs("1")}, -1)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

// byPeople makes the line for AgreeVar on some machines one that people have written.
func byPeople(w *world, names ...string) {
	for _, name := range names {
		m := w.at(name)
		m.Env[AgreeVar], m.Running[AgreeVar] = "1", "1"
		m.MarkedAgree, m.OwnAgree = false, "1"
	}
}

// A line that people have written for one site doesn't spread to others. Each run says what is left to do, until it is gone.
func TestOwnAgreeStaysAtItsSite(t *testing.T) {
	t.Parallel()
	for had, w := range map[string]*world{"a": running("a"), "a, b, c": oneSite(t)} {
		byPeople(w, strings.Split(had, ", ")...)
		for range 2 {
			p := mustCarryOut(t, w, "a b c d")
			named := len(p.Todo) == 1 && strings.Contains(p.Todo[0], " on "+had+", and restart")
			if !named || w.at("d").Env[AgreeVar] != "" || strings.Contains(strings.Join(p.Notes, ""), AgreeVar) {
				t.Errorf("from %s: d has %v; notes %q; left to do %q", had, w.at("d").Env, p.Notes, p.Todo)
			}
		}
	}
}

// If all of several sites have the line, people want it.
func TestOwnAgreeOfSeveralSites(t *testing.T) {
	t.Parallel()
	w := running("a", "b")
	byPeople(w, "a", "b")
	mustCarryOut(t, w, "a b c")
	if p := mustCarryOut(t, w, "a b c"); w.at("c").Running[AgreeVar] != "1" || len(p.Todo) > 0 {
		t.Errorf("c has %v; left to do %q", w.at("c").Running, p.Todo)
	}
}

func TestReplaceAtOneSite(t *testing.T) {
	t.Parallel()
	for _, line := range []string{"a b c", "a b"} {
		for steps := range 8 {
			w := oneSite(t)
			delete(w.machines, "a")
			if _, err := w.carryOut(line, Want{Programs: debs("1")}, steps); err != nil {
				t.Fatal(err)
			}
			mustCarryOut(t, w, line)
			for name, m := range w.machines {
				decidesAlone := m.Running[AgreeVar] == "" || m.Running[AgreeVar] == "1" && m.MarkedAgree
				if !decidesAlone || m.Running[siteVar] != "rack" {
					t.Errorf("%s, interrupted after %d steps: %s runs with %v", line, steps, name, m.Running)
				}
			}
		}
	}
}

// A node that is down doesn't say its site, and is no second one for that.
func TestStoppedNodeAtOneSite(t *testing.T) {
	t.Parallel()
	w := oneSite(t)
	w.at("c").Active = false
	if p := mustCarryOut(t, w, "a b"); len(p.Steps) > 0 {
		t.Error(brief(p))
	}
}

// The lost node may have been the only one at its site. At the site of the others, it would leave all checks blind.
func TestSiteOfLostNode(t *testing.T) {
	t.Parallel()
	for _, known := range []string{"", "cloud"} {
		w := running("a", "b", "c")
		w.at("b").Env[siteVar], w.at("c").Env[siteVar] = "rack", "rack"
		delete(w.machines, "a")
		machines := w.look("a b c")
		machines[1].View.Nodes[0].Site = known
		p, err := Make(machines, Want{Programs: debs("1")})
		if err != nil {
			t.Fatal(err)
		}
		gets := ""
		if i := slices.IndexFunc(p.Steps, func(s Step) bool { return s.Do == SetVariables }); i >= 0 {
			gets = strings.TrimPrefix(p.Steps[i].Values[0], siteVar+"=")
		}
		if asks := strings.Contains(strings.Join(p.Todo, ""), siteVar); gets != known || asks != (known == "") {
			t.Errorf("the cluster knows %q: a gets %q; left to do %q", known, gets, p.Todo)
		}
	}
}

// The marked line of a node that began with 1.2 must go before a second site can vote.
func TestMarkedLine(t *testing.T) {
	t.Parallel()
	removed := func(w *world) { w.at("a").Running[AgreeVar] = "1" }
	wantPlans(t, []scene{
		{rule: "one machine keeps its marked line", before: "a", change: marked("a"), line: "a"},
		{
			rule: "it loses the line before its prober starts", before: "a", change: marked("a"), line: "a +p",
			steps: "set:a unagree:a restart:a! install:p creds:p set:p start:p",
		},
		{
			rule: "or before its start, if it is stopped", before: "a", line: "a +p", want: upgrade("2"),
			change: all(marked("a"), stop("a")), steps: "install:a set:a unagree:a start:a install:p creds:p set:p start:p",
		},
		{rule: "also if the prober is there already", before: "a +p", change: marked("a"), line: "a +p", steps: "unagree:a restart:a!"},
		{rule: "or for a second node", before: "a", change: marked("a"), line: "a b", steps: anySteps, says: "remove setup's line"},
		{rule: "an interrupted run still restarts it", before: "a +p", change: removed, line: "a +p", steps: "restart:a!"},
		{rule: "a new cluster has no line", line: "a", steps: anySteps, not: AgreeVar},
		{rule: "nobody lacks the default", before: "a b", change: all(setEnv(AgreeVar, Auto, "a"), func(w *world) { w.at("a").OwnAgree = Auto }), line: "a b", not: AgreeVar},
		{
			rule: "people's line takes over from the marked one", before: "a", line: "a", steps: "unagree:a restart:a!",
			change: all(marked("a"), func(w *world) { w.at("a").OwnAgree = "2" }),
		},
	})
}

// marked gives machines the line that setup wrote for 1.2.
func marked(names ...string) func(*world) {
	return on(names, func(m *Machine) {
		m.Env[AgreeVar], m.Running[AgreeVar] = "1", "1"
		m.MarkedAgree, m.OwnAgree = true, ""
	})
}

func TestWhatCountsAsASecondSite(t *testing.T) {
	t.Parallel()
	inOneRack := func(w *world) { *w = *oneSite(t) }
	unnamedC := func(q Peer) func([]Machine) {
		q.Name, q.Address, q.Up, q.Member = "c", address("c"), true, true
		return inViews(func(v *View) { v.Nodes[2] = q })
	}
	const unset = "unagree:a unagree:b restart:a restart:b"
	wantPlans(t, []scene{
		{rule: "a node that isn't named, and says another site", change: inOneRack, seen: unnamedC(Peer{Site: "cloud"}), line: "a b", steps: unset},
		{rule: "not if it runs no checks", change: inOneRack, seen: unnamedC(Peer{Site: "cloud", OnlyBus: true}), line: "a b"},
		{rule: "a remote prober that isn't named", before: "a", change: marked("a"), seen: withPeer(Peer{Name: "p", Up: true}), line: "a", steps: "unagree:a restart:a!"},
		{
			rule: "not a node that has left the list", change: inOneRack,
			seen: withPeer(Peer{Name: "x", Up: true, Member: true, Site: "cloud"}), line: "a b c",
		},
		{rule: "nor a remote prober at the node's site", before: "a", change: marked("a"), seen: withPeer(Peer{Name: "p", Up: true, Site: "a"}), line: "a"},
		{rule: "people's line is left alone", before: "a", change: func(w *world) { byPeople(w, "a") }, line: "a", not: AgreeVar},
		{
			rule: "it is named when several sites with it get a new node", before: "a b", change: func(w *world) { byPeople(w, "a", "b") },
			line: "a b c", steps: anySteps, says: "remove DMONITOR_AGREE=1",
		},
		{
			rule: "but not when they get a replacement", before: "a b c", change: all(func(w *world) { byPeople(w, "b", "c") }, empty("a")),
			line: "a b c", steps: anySteps, not: "remove DMONITOR_AGREE=1",
		},
		{rule: "nobody is asked for a lost site if there are no sites", before: "a b c", change: empty("a"), line: "a b c", steps: anySteps, not: siteVar},
	})
}

func TestGrows(t *testing.T) {
	t.Parallel()
	grows := func(want bool) func(*Plan) bool { return func(p *Plan) bool { return p.Grows() == want } }
	wantPlans(t, []scene{
		{rule: "not with its first node", line: "a", steps: anySteps, holds: grows(false)},
		{rule: "with a second one", before: "a", line: "a b", steps: anySteps, holds: grows(true)},
		{rule: "with a remote prober", before: "a", line: "a +p", steps: anySteps, holds: grows(true)},
	})
}
