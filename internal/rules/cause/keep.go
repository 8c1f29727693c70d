package cause

import (
	"cmp"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// worthKeeping returns the results that may count when later ones have replaced them.
func (f *facts) worthKeeping() []Result {
	return slices.Concat(f.goodAroundLastFailure(), f.newestLosses())
}

// goodAroundLastFailure returns, of each check and node, the newest good result between two failures, and the first one after the last failure.
func (f *facts) goodAroundLastFailure() []Result {
	keep := slices.DeleteFunc(slices.Clone(f.Results), func(r Result) bool {
		if r.Test == f.Test {
			return r.Vote != events.Up || f.isPending(r.NodeVote)
		}
		return !r.answered() || !f.followsFailure(r)
	})
	distance := func(r Result) time.Duration { return r.Time.Sub(f.until) }
	late := func(r Result) time.Duration { return min(max(distance(r), 0), 1) }
	group := func(a, b Result) int { return cmp.Or(compareSources(a, b), cmp.Compare(late(a), late(b))) }
	slices.SortFunc(keep, func(a, b Result) int { return cmp.Or(group(a, b), cmp.Compare(distance(a).Abs(), distance(b).Abs())) })
	return slices.CompactFunc(keep, func(a, b Result) bool { return group(a, b) == 0 })
}

// newestLosses returns the newest runs of each check and node that lost packets, up to lossyRuns.
func (f *facts) newestLosses() (keep []Result) {
	newestFirst := func(a, b Result) int { return cmp.Or(compareSources(a, b), b.Time.Compare(a.Time)) }
	all := f.losses()
	slices.SortFunc(all, newestFirst)
	all = slices.CompactFunc(all, func(a, b Result) bool { return newestFirst(a, b) == 0 })
	for i, r := range all {
		if i < lossyRuns || compareSources(all[i-lossyRuns], r) != 0 {
			keep = append(keep, r)
		}
	}
	return keep
}

func compareSources(a, b Result) int {
	return cmp.Or(cmp.Compare(a.Test, b.Test), cmp.Compare(a.Node, b.Node))
}
