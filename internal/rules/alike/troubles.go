package alike

import (
	"slices"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Repeats reports whether a trouble in the log only repeats what the nodes report about this cause now.
func (c Cause) Repeats(t events.Trouble) bool {
	return slices.ContainsFunc(c.Reports, func(r Report) bool {
		switch t.Kind {
		case events.TroubleReach:
			return slices.Contains(t.Recipients, r.Problem.Recipient) && troublecode.Quotes(t, r.Problem)
		case events.TroubleDisk, events.TroubleCrashes:
			return r.Node == t.Node && troublecode.Quotes(t, r.Problem)
		case events.TroubleCertificate:
			return troublecode.Quotes(t, r.Problem)
		case events.TroubleUpgrade:
			return problem.Code(r.Problem.Code) == problem.NodeLacksFeatures
		case events.TroubleOffline:
			return problem.Code(r.Problem.Code) == problem.NodeOffline
		default:
			return false
		}
	})
}
