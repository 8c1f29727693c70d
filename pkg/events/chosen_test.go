package events_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// nodesAt returns n nodes, two at each site.
func nodesAt(n int) (up []events.Presence) {
	for i := range n {
		up = append(up, events.Presence{Node: fmt.Sprintf("n%02d", i), Site: fmt.Sprintf("s%d", i/2), Plugins: []string{"http", "ssh"}})
	}
	return up
}

func chosenNames(d *events.Definition, up []events.Presence) (names []string) {
	for _, i := range d.Chosen(up, nil) {
		names = append(names, up[i].Node)
	}
	return names
}

// The sites that run a check are distinct, each node gets its share, and a node that goes changes nothing but its own checks.
func TestChosen(t *testing.T) {
	t.Parallel()
	const checks, sites = 6000, 3
	up := nodesAt(10)
	rest := slices.Delete(slices.Clone(up), 4, 5) // without n04
	load := map[string]int{}
	for i := range checks {
		d := events.Definition{Host: fmt.Sprintf("www%d", i), Test: "ssh", Plugin: "ssh", Agree: 2, Sites: sites}
		names, at := chosenNames(&d, up), map[string]bool{}
		for _, n := range names {
			load[n]++
			at[up[slices.IndexFunc(up, func(p events.Presence) bool { return p.Node == n })].Site] = true
		}
		if len(names) != sites || len(at) != sites {
			t.Fatalf("%s: %v at %d sites", d.Check, names, len(at))
		}
		without := chosenNames(&d, rest)
		if !slices.Contains(names, "n04") && !slices.Equal(names, without) {
			t.Fatalf("%s: %v, and %v after n04 has gone", d.Check, names, without)
		}
		kept := 0
		for _, n := range without {
			if slices.Contains(names, n) {
				kept++
			}
		}
		if len(without) != sites || kept < sites-1 {
			t.Fatalf("%s: %v, and %v after n04 has gone", d.Check, names, without)
		}
	}
	for node, n := range load {
		if fair := checks * sites / len(up); n < fair*9/10 || n > fair*11/10 {
			t.Errorf("%s runs %d checks, want about %d", node, n, fair)
		}
	}
}

func TestChosenOfSome(t *testing.T) {
	t.Parallel()
	up := nodesAt(6)
	d := events.Definition{Check: ssh, Plugin: "ftp", Agree: 1, Sites: 2}
	up[1].Plugins, up[5].Plugins = []string{"ftp", "http"}, []string{"ftp"}
	if got := chosenNames(&d, up); !slices.Equal(got, []string{"n01", "n05"}) {
		t.Errorf("with the plugin: %v", got)
	}
	d.Nodes = []string{"n02", "n03"}
	if got := chosenNames(&d, up); len(got) != 1 {
		t.Errorf("of one site: %v", got)
	}
	d.Sites = 0
	if got := chosenNames(&d, up); !slices.Equal(got, d.Nodes) {
		t.Errorf("without a number: %v", got)
	}
	if got := chosenNames(&events.Definition{Sites: 2}, nil); got != nil {
		t.Errorf("without nodes: %v", got)
	}
}

// The order in which nodes are known doesn't matter.
func TestChosenInAnyOrder(t *testing.T) {
	t.Parallel()
	r := rand.New(rand.NewPCG(1, 2))
	for i := range 200 {
		up := nodesAt(1 + r.IntN(9))
		d := events.Definition{Host: fmt.Sprintf("h%d", i), Test: "ssh", Plugin: "ssh", Sites: 1 + r.IntN(4)}
		want := chosenNames(&d, up)
		r.Shuffle(len(up), func(i, j int) { up[i], up[j] = up[j], up[i] })
		got := chosenNames(&d, up)
		if slices.Sort(got); !slices.Equal(got, want) {
			t.Fatalf("%v, then %v", want, got)
		}
	}
}

// Nodes of all versions compute the same hash: otherwise they would run a check at different moments, and on different nodes.
func TestHashStaysTheSame(t *testing.T) {
	t.Parallel()
	if got, want := ssh.Hash(), uint64(0xcef22d2a93db0226); got != want {
		t.Errorf("%#x, want %#x", got, want)
	}
}
