package alike

import (
	"regexp"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Repeats reports whether a trouble in the log only repeats what the nodes report about this cause now.
func (c Cause) Repeats(t events.Trouble) bool {
	return slices.ContainsFunc(c.Reports, func(r Report) bool {
		switch t.Kind {
		case events.TroubleReach:
			return slices.Contains(t.Recipients, r.Problem.Recipient) && quotes(t, r)
		case events.TroubleDisk:
			return r.Node == t.Node && quotes(t, r)
		case events.TroubleCertificate:
			return quotes(t, r)
		default:
			return false
		}
	})
}

// quotes reports whether a trouble's reason has the text of a report. A long text may be cut there.
func quotes(t events.Trouble, r Report) bool {
	const compared = 100 // bytes
	text := Gist(r.Problem.Text)
	return text != "" && strings.Contains(Gist(t.Reason), text[:min(len(text), compared)])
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
