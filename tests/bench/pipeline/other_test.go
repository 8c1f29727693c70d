package pipeline

import (
	"cmp"
	"flag"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

var other = flag.String("other", "", "path of another dmonitor, built in the same way; default: this one again, which shows the noise")

// BenchmarkOther compares an http check to that of another dmonitor. What a node has done before changes its costs, so both clusters do
// nothing else, and they take turns in going first. Use an even number of rounds.
func BenchmarkOther(b *testing.B) {
	window := 5 * time.Second
	if testing.Short() {
		window = 2 * time.Second
		rate = 24
	}
	const theirs = "the other dmonitor"
	k := kinds(startTargets(b), "http")[0]
	both := []contender{
		startCluster(b, rig.Binary(b)).contender(ours, isAny, asIncluded),
		startCluster(b, cmp.Or(*other, rig.Binary(b))).contender(theirs, isAny, asIncluded),
	}
	f := figures{costs: costs{}}
	for b.Loop() {
		for _, c := range both {
			f.add(b, c, k, window)
		}
		slices.Reverse(both)
	}
	if len(f.missing) > 0 {
		b.Fatal(f.missing)
	}
	ratio, _ := f.costs.ratio(ours, theirs, k.name)
	fmt.Printf("\n| CPU of an http check, relative to %s | %.2f × (%v and %v) |\n\n",
		theirs, ratio, f.costs.median(ours, k.name), f.costs.median(theirs, k.name))
}
