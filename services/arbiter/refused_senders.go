package arbiter

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/inbound"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// refusedSenders returns one problem for each sender that still uses a former key after its grace. The problem counts from then.
func refusedSenders(all []events.Health, now time.Time) (out []events.Problem) {
	for _, h := range all {
		for _, p := range h.Problems {
			p.Since = p.Since.Add(inbound.FormerKeyGrace)
			if problem.Code(p.Code) != problem.SenderUsesFormerKey || p.Since.After(now) {
				continue
			}
			switch i := slices.IndexFunc(out, func(q events.Problem) bool { return problem.Same(p, q) }); {
			case i < 0:
				out = append(out, p)
			case p.Since.Before(out[i].Since): // It is no news if the sender reaches one more node.
				out[i] = p
			}
		}
	}
	return out
}
