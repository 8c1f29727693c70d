package standing_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/standing"
	"github.com/dmonitor/dmonitor/pkg/events"
)

var now = time.Date(2026, 3, 1, 3, 0, 0, 0, time.UTC)

// calm returns a check that fra, home and nyc have just passed. Two sites have to agree.
func calm() *standing.Facts {
	f := &standing.Facts{Def: &events.Definition{Host: "nas", Test: "ssh", Plugin: "ssh", Interval: events.Millis(time.Minute), Agree: 2}, Now: now}
	for _, node := range []string{"fra", "home", "nyc"} {
		f.Up = append(f.Up, events.Presence{Node: node, Site: node, Plugins: []string{"ssh"}})
		f.Latest = append(f.Latest, standing.Result{Node: node, Site: node, Status: events.OK, Arrived: now, Reach: standing.Reach{Reached: true}})
	}
	return f
}

// A change is one way in which the facts differ from calm.
type change func(*standing.Facts)

func ofResults(nodes []string, edit func(*standing.Result)) change {
	return func(f *standing.Facts) {
		for i := range f.Latest {
			if slices.Contains(nodes, f.Latest[i].Node) {
				edit(&f.Latest[i])
			}
		}
	}
}

func reports(status events.Status, nodes ...string) change {
	return ofResults(nodes, func(r *standing.Result) { r.Status = status })
}

func hearsNothing(nodes ...string) change {
	return ofResults(nodes, func(r *standing.Result) {
		r.Status = events.Timeout
		r.Reach = standing.Reach{Silent: true}
	})
}

func awaitsBeat(nodes ...string) change {
	return ofResults(nodes, func(r *standing.Result) { r.AwaitsBeat = true })
}

func aged(age time.Duration, nodes ...string) change {
	return ofResults(nodes, func(r *standing.Result) { r.Arrived = now.Add(-age) })
}

func gone(nodes ...string) change {
	return func(f *standing.Facts) {
		f.Up = slices.DeleteFunc(f.Up, func(p events.Presence) bool { return slices.Contains(nodes, p.Node) })
	}
}

func only(nodes ...string) change { return func(f *standing.Facts) { f.Def.Nodes = nodes } }

func fraIsAtHome(f *standing.Facts) {
	f.Up[0].Site = "home"
	f.Latest[0].Site = "home"
}

func noResults(f *standing.Facts)       { f.Latest = nil }
func open(f *standing.Facts)            { f.Open = true }
func flaky(f *standing.Facts)           { f.Flaky = true }
func disputed(f *standing.Facts)        { f.Disputed = true }
func homeMayDecide(f *standing.Facts)   { f.Def.Fallback = []string{"home"} }
func fraHasNoPlugin(f *standing.Facts)  { f.Up[0].Plugins = nil }
func oneRunsItOften(f *standing.Facts)  { f.Def.Sites = 1 }
func regularAbstains(f *standing.Facts) { f.Latest[f.Def.Chosen(f.Up, nil)[0]].Status = events.Unknown }

func describe(j events.Judgement) string {
	text := fmt.Sprintf("%s %v of %d", j.State, j.Able, j.Needed)
	for _, o := range j.Obstacles {
		text += fmt.Sprintf(", %s %s", o.Node, o.Code)
	}
	if len(j.Outsiders) > 0 {
		text += fmt.Sprintf(", outsiders %v", j.Outsiders)
	}
	if j.AwaitsBeat {
		text += ", awaits a beat"
	}
	return text
}

func TestJudge(t *testing.T) {
	const all = " [fra home nyc] of 2"
	var spare events.Judgement // Nothing of one case may show in the next.
	for _, c := range []struct {
		name    string
		changes []change
		want    string
	}{
		{"all nodes report OK", nil, "ok" + all},
		{"no node has run it", []change{noResults}, "pending" + all},
		{"one node abstains", []change{reports(events.Unknown, "fra")}, "ok [home nyc] of 2, fra no_vote"},
		{"one node reports a warning", []change{reports(events.Warning, "fra")}, "warning" + all},
		{"it fails again and again", []change{flaky}, "warning" + all},
		{"DOWN is worse than a warning", []change{reports(events.Warning, "fra"), reports(events.Fail, "nyc"), flaky}, "suspected" + all},
		{"an OK of the one node that is left isn't enough", []change{gone("nyc"), fraHasNoPlugin}, "blind [home] of 2, fra no_plugin, nyc down"},
		{"two nodes of one site are one", []change{fraIsAtHome, gone("nyc")}, "blind [home] of 2, nyc down"},
		{"an outage is open, whatever the nodes report since", []change{open, gone("fra", "nyc")}, "down [home] of 2, fra down, nyc down"},
		{"the DOWN of a node that is gone doesn't count", []change{reports(events.Fail, "fra"), gone("fra")}, "ok [home nyc] of 2, fra down"},
		{"a stale DOWN doesn't count", []change{reports(events.Fail, "fra"), aged(time.Hour, "fra")}, "ok" + all},
		{"a node that doesn't run it has no say", []change{reports(events.Fail, "fra"), only("home", "nyc")}, "ok [home nyc] of 2"},
		{"a named node has never been up", []change{only("home", "sgp")}, "blind [home] of 2, sgp down"},
		{"no node is up", []change{reports(events.Fail, "fra"), gone("fra", "home", "nyc")}, "suspected [] of 2, fra down, home down, nyc down"},
		{"the job has never reported", []change{awaitsBeat("fra", "home", "nyc")}, "pending" + all + ", awaits a beat"},
		{"the newest result knows the first beat", []change{awaitsBeat("fra", "nyc"), aged(time.Second, "fra", "nyc")}, "ok" + all},

		{"a site may decide without its probers", []change{homeMayDecide, gone("fra", "nyc")}, "ok [home] of 1, fra down, nyc down"},
		{
			"but not after they have contradicted it",
			[]change{homeMayDecide, gone("fra", "nyc"), reports(events.Fail, "home"), disputed},
			"blind [home] of 2, fra down, nyc down",
		},

		{"outsiders raise no suspicion", []change{hearsNothing("fra", "nyc")}, "ok" + all + ", outsiders [fra nyc]"},
		{"the insider does", []change{hearsNothing("fra", "nyc"), reports(events.Timeout, "home")}, "suspected" + all + ", outsiders [fra nyc]"},
		{"nobody has reached the host", []change{hearsNothing("fra", "home", "nyc")}, "suspected" + all},
		{"a node at the insider's site is no outsider", []change{hearsNothing("fra"), fraIsAtHome}, "suspected [home nyc] of 2"},
		{"the insider doesn't run the check any more", []change{hearsNothing("fra", "nyc"), only("fra", "nyc")}, "suspected [fra nyc] of 2"},
		{
			"the insider is away",
			[]change{hearsNothing("fra", "nyc"), gone("home")},
			"blind [] of 2, fra outsider, home down, nyc outsider, outsiders [fra nyc]",
		},
		{
			"the insider abstains, and an outsider is away",
			[]change{hearsNothing("fra", "nyc"), reports(events.Unknown, "home"), gone("nyc")},
			"blind [] of 2, fra outsider, home no_vote, nyc down, outsiders [fra nyc]",
		},
	} {
		f := calm()
		for _, change := range c.changes {
			change(f)
		}
		spare = standing.Judge(f, spare)
		if got := describe(spare); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", c.name, got, c.want)
		}
	}
}

// The other nodes could confirm an outage, but nobody would ask them.
func TestBlindIfNoRegularNodeCanJudge(t *testing.T) {
	f := calm()
	oneRunsItOften(f)
	if j := standing.Judge(f, events.Judgement{}); j.State != events.StateOK {
		t.Errorf("while it votes: %s", describe(j))
	}
	regularAbstains(f)
	if j := standing.Judge(f, events.Judgement{}); j.State != events.StateBlind || len(j.Able) > 0 {
		t.Errorf("while it abstains: %s", describe(j))
	}
}

// A node may have the plugin that fetches secrets, and lack the one that gets them.
func TestPluginBehindSecretsIsNeeded(t *testing.T) {
	f := calm()
	f.Def.Plugin = events.SecretsPlugin
	f.Def.Args = []string{"ssh:token"}
	for i := range f.Up {
		f.Up[i].Plugins = slices.Sorted(slices.Values([]string{events.SecretsPlugin, "ssh"}))
	}
	f.Up[0].Plugins = []string{events.SecretsPlugin}
	want := []events.Obstacle{{Node: "fra", Code: events.ObstacleNoPlugin, Plugin: "ssh"}}
	if got := standing.Judge(f, events.Judgement{}).Obstacles; !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestJudgeAllocatesNothingWithASpare(t *testing.T) {
	for name, change := range map[string]change{"calm": func(*standing.Facts) {}, "blind": gone("fra", "nyc"), "private": hearsNothing("fra"), "sites": oneRunsItOften} {
		f := calm()
		change(f)
		spare := standing.Judge(f, events.Judgement{})
		if n := testing.AllocsPerRun(100, func() { spare = standing.Judge(f, spare) }); n > 0 {
			t.Errorf("%s: %v allocations", name, n)
		}
	}
}

func TestOutsiderOnlySecondsAnInsider(t *testing.T) {
	for _, c := range []struct{ home, office, want events.Vote }{
		{events.Up, events.Up, events.None},
		{events.None, events.None, events.None},
		{events.Down, events.Up, events.None},
		{events.Down, events.None, events.Down},
	} {
		latest := []events.NodeVote{
			{Node: "home", Site: "home", Vote: c.home},
			{Node: "office", Site: "office", Vote: c.office},
			{Node: "rented", Site: "rented", Vote: events.Down},
		}
		got := standing.Counted(latest, []string{"rented"})
		if got[0].Vote != c.home || got[1].Vote != c.office || got[2].Vote != c.want {
			t.Errorf("with %s at home and %s at the office: %+v", c.home, c.office, got)
		}
	}
}
