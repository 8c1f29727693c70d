package cause

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// usualAfter is how long a check must have lived with lost pings for them to be usual. A line may go bad some time before a run times out.
const usualAfter = time.Hour

// onlyRotates reports whether a failing node's new address is no news, because the name's addresses change all the time.
func (f *facts) onlyRotates(v events.NodeVote, own Result) bool {
	if !own.Pool.IsValid() {
		return false
	}
	answered := f.failIn(events.PhaseAnswer) && f.failBy(events.FaultWrong) // A CDN says the same in all its networks.
	return answered || slices.ContainsFunc(v.Probe.Named, own.Pool.Contains)
}

// lossIsNew reports whether a ping check is known to have lost nothing until about the failure. Many firewalls always answer only some pings.
// More lost pings prove nothing then: a failure makes all nodes ping at once, and they share the limit.
func (f *facts) lossIsNew(r Result) bool { return f.Since.Sub(r.Lossless) < usualAfter }
