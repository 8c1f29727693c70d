package alike

import (
	"regexp"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Repeats reports whether a trouble in the log only repeats what the nodes report about this cause now.
func (c Cause) Repeats(t events.Trouble) bool {
	return slices.ContainsFunc(c.Reports, func(r Report) bool {
		switch t.Kind {
		case events.TroubleReach:
			return slices.Contains(t.Recipients, r.Problem.Recipient) && troublecode.Quotes(t, r.Problem)
		case events.TroubleDisk:
			return r.Node == t.Node && troublecode.Quotes(t, r.Problem)
		case events.TroubleCertificate:
			return troublecode.Quotes(t, r.Problem)
		default:
			return false
		}
	})
}

// leaderless matches what the bus says when a log can't be used because there is no majority.
var leaderless = regexp.MustCompile(`JetStream system temporarily unavailable|has no leader`)

// NeedsMajority reports whether the bus has refused something in the way that it does without a majority. Alerts that wait stay a
// problem of their own, which says how many they are.
func (c Cause) NeedsMajority() bool { return c.Kind != "alerts" && leaderless.MatchString(c.Text) }

// Consequences returns the end of a sentence about a lost majority: what the nodes report because of that, without the errors of the bus.
func Consequences(causes []Cause) (text string) {
	for _, c := range causes {
		if c.NeedsMajority() {
			what, _, _ := strings.Cut(c.Text, ": ")
			text += "; on " + List(c.Nodes) + ": " + what
		}
	}
	return text
}
