package pipeline

import (
	"cmp"
	"flag"
	"fmt"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

var other = flag.String("other", "", "path of another dmonitor, built in the same way; default: this one again, which shows the noise")

// BenchmarkOther compares an http check to that of another dmonitor. Both clusters run at the same time, and without a pause. If they
// took turns, the one that had waited longer would cost up to a third more, which hides the difference between two programs.
// Use an odd number of rounds.
func BenchmarkOther(b *testing.B) {
	window := 30 * time.Second
	if testing.Short() {
		window = interval
		rate = 24
	}
	const theirs = "the other dmonitor"
	k := kinds(startTargets(b), "http")[0]
	both := []contender{
		startCluster(b, rig.CopyOf(b, rig.Binary(b))).contender(ours, isAny, asIncluded),
		startCluster(b, rig.CopyOf(b, cmp.Or(*other, rig.Binary(b)))).contender(theirs, isAny, asIncluded),
	}
	for _, c := range both {
		c.start(b, k) // The checks end with the cluster.
	}
	rig.Until(b, "both clusters run the checks", func() bool {
		return min(both[0].count(b, k), both[1].count(b, k)) >= int64(rate*window.Seconds())
	})
	all := costs{}
	for b.Loop() {
		before := []usage{both[0].usage(b, k), both[1].usage(b, k)}
		time.Sleep(window)
		for i, c := range both {
			now := c.usage(b, k)
			ran := now.checks - before[i].checks
			if ran == 0 {
				b.Fatalf("%s ran no check in %v", c.name, window)
			}
			key := [2]string{c.name, k.name}
			all[key] = append(all[key], cost{cpu: (now.cpu - before[i].cpu) / time.Duration(ran)})
		}
	}
	ratio, _ := all.ratio(ours, theirs, k.name)
	fmt.Printf("\n| CPU of an http check, relative to %s | %.2f × (%v and %v) |\n\n",
		theirs, ratio, all.median(ours, k.name), all.median(theirs, k.name))
}

// usage is what a cluster has done and used since its start.
type usage struct {
	checks int64
	cpu    time.Duration
}

func (c contender) usage(b *testing.B, k kind) usage {
	b.Helper()
	return usage{checks: c.count(b, k), cpu: rig.CPU(b, c.pid()...)}
}
