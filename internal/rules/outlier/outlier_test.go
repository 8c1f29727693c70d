package outlier_test

import (
	"fmt"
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

// An outlier fails at least three checks that another node passes, and passes fewer itself.
func TestOutliers(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		votes          string
		failed, passed int
		want           string
	}{
		"most checks":        {"Duu", 3, 2, "fra 3;"},
		"half of them":       {"Duu", 3, 3, ""},
		"too few to say":     {"Duu", 2, 0, ""},
		"nobody passes them": {"D--", 9, 0, ""},
		"the node abstains":  {"-uu", 9, 0, ""},
		"two nodes":          {"DuD", 9, 0, "fra 9;sin 9;"},
	} {
		failures := outlier.Failures{}
		for range c.failed {
			failures.Add(events.Check{}, votes(c.votes))
		}
		got := ""
		for _, n := range failures.Outliers(func(string) int { return c.passed }) {
			got += fmt.Sprintf("%s %d;", n.Name, n.Failed)
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

// A check stays listed if another node fails it, too, or if nobody passes it.
func TestExplain(t *testing.T) {
	t.Parallel()
	fra := outlier.Nodes{{Name: "fra"}}
	for letters, want := range map[string]bool{"Duu": true, "Du-": true, "DDu": false, "uDu": false, "D--": false, "uuu": false} {
		if got := fra.Explain(votes(letters)); got != want {
			t.Errorf("%s: got %t", letters, got)
		}
	}
}

// Only a recent answer from a host speaks for a node.
func TestPasses(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		def    events.Definition
		status events.Status
		age    time.Duration
		want   bool
	}{
		"OK":                   {status: events.OK, want: true},
		"a warning":            {status: events.Warning, want: true},
		"no vote":              {status: events.Unknown},
		"an old confirmation":  {status: events.OK, age: time.Hour},
		"another node's check": {status: events.OK, def: events.Definition{Nodes: []string{"nyc"}}},
		"a heartbeat check":    {status: events.OK, def: events.Definition{Run: events.Run{Plugin: events.BeatPlugin}}},
	} {
		if got := outlier.Passes(&c.def, "fra", c.status, c.age); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
