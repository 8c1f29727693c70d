package outlier_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/outlier"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// votes returns the votes of fra, nyc and sin: D is DOWN, u is up, and - is none.
func votes(letters string) (all []events.NodeVote) {
	meaning := map[byte]events.Vote{'D': events.Down, 'u': events.Up, '-': events.None}
	for i, node := range []string{"fra", "nyc", "sin"} {
		all = append(all, events.NodeVote{Node: node, Vote: meaning[letters[i]]})
	}
	return all
}

// results is like votes. An L is a run that was dropped in an overload.
func results(letters string) (all []outlier.Result) {
	meaning := map[byte]events.Status{'D': events.Fail, 'u': events.OK, '-': events.Unknown, 'L': events.Unknown}
	for i, node := range []string{"fra", "nyc", "sin"} {
		all = append(all, outlier.Result{Node: node, Status: meaning[letters[i]]})
		if letters[i] == 'L' {
			all[i].Output = events.OutputDropped
		}
	}
	return all
}

// An outlier fails at least three checks that another node passes, and passes fewer itself.
func TestOutliers(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		checks string
		def    events.Definition
		age    time.Duration
		want   string
	}{
		"most checks":           {checks: "uuu Duu Duu uuu Duu", want: "fra fails 3, such as b;"},
		"half of them":          {checks: "Duu Duu Duu uuu uuu uuu"},
		"too few to say":        {checks: "Duu Duu"},
		"nobody passes them":    {checks: "D-- D-- D--"},
		"the node abstains":     {checks: "-uu -uu -uu", want: "fra abstains 3, such as a;"},
		"a DOWN is the example": {checks: "-uu Duu -uu", want: "fra fails 3, such as b;"},
		"it is overloaded":      {checks: "Luu Luu Luu"},
		"two nodes":             {checks: "DuD DuD DuD", want: "fra fails 3, such as a;sin fails 3, such as a;"},
		"old confirmations":     {checks: "Duu Duu Duu", age: time.Hour},
		"other nodes' checks":   {checks: "Duu Duu Duu", def: events.Definition{Nodes: []string{"nyc"}}},
		"heartbeat checks":      {checks: "-uu -uu -uu", def: events.Definition{Run: events.Run{Plugin: events.BeatPlugin}}},
	} {
		tally := outlier.Tally{}
		for i, letters := range slices.Backward(strings.Fields(c.checks)) {
			c.def.Host = string(rune('a' + i))
			latest := results(letters)
			latest[0].Age = c.age
			tally.Add(&c.def, latest)
		}
		got := ""
		for _, n := range tally.Outliers() {
			got += fmt.Sprintf("%s %s %d, such as %s;", n.Node, map[bool]string{false: "fails", true: "abstains"}[n.Abstains], n.Checks, n.Example.Host)
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

// A check stays listed if another node fails it, too, or if nobody passes it.
func TestExplain(t *testing.T) {
	t.Parallel()
	fra := outlier.Nodes{{Node: "fra"}}
	for letters, want := range map[string]bool{"Duu": true, "Du-": true, "DDu": false, "uDu": false, "D--": false, "uuu": false} {
		if got := fra.Explain(votes(letters)); got != want {
			t.Errorf("%s: got %t", letters, got)
		}
	}
}
