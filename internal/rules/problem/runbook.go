package problem

import (
	"cmp"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Anchor is that of a heading in docs/operations/runbook.md.
type Anchor string

// otherHeadings has the troubles whose heading isn't their kind.
var otherHeadings = map[events.TroubleKind]Anchor{
	events.TroubleMajority: "there-is-no-majority",
	events.TroubleLink:     "two-nodes-cant-reach-each-other",
	events.TroubleNode:     "away",
	events.TroubleCopy:     KindCopies,
	events.TroubleReach:    "waiting",
	events.TroubleSender:   KindInbound,
}

// Runbook returns the heading that says what to do about a kind of problem or trouble. The kind that a newer node reports
// may have no heading here, and browsers then show the top of the runbook.
func Runbook[Kind string | events.TroubleKind](kind Kind) Anchor {
	return cmp.Or(otherHeadings[events.TroubleKind(kind)], Anchor(kind))
}
