package round

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Kind is a kind of decision.
type Kind string

// The kinds of decisions.
const (
	Ask           Kind = "ask"            // publish Confirmation
	ProposeOpened Kind = "propose opened" // write Outage to the log if Last still is the check's last sequence
	ProposeClosed Kind = "propose closed" // the same
	Dismissed     Kind = "dismissed"      // the round ended without agreement; nobody is notified
	// ProposeRemoved is like the other proposals. But first the caller makes sure that the stored configuration doesn't have the
	// check: the copy of this arbiter may be old, or lack what only a newer version can read.
	ProposeRemoved Kind = "propose removed"
	Uncommitted    Kind = "uncommitted" // Outage can't be committed; publish that. Repeated every few seconds until it is
	Adopted        Kind = "adopted"     // the log has a new event, Outage, and the state follows it
	Lost           Kind = "lost"        // the log no longer has Outage, which was open
	Blind          Kind = "blind"       // too few sites can run the check
	NotBlind       Kind = "sighted"     // enough sites can run it again
)

// Kinds lists every kind.
var Kinds = []Kind{Ask, ProposeOpened, ProposeClosed, ProposeRemoved, Uncommitted, Dismissed, Adopted, Lost, Blind, NotBlind}

// Decision is one decision about one check.
type Decision struct {
	Kind   Kind
	Check  events.Check
	Round  string            // id of the result that started the round; empty for blind and sighted
	Reason string            // one sentence for people
	Votes  []events.NodeVote // of the round so far, sorted by node; for blind and sighted the latest results of the nodes

	Confirmation *events.Confirmation // of Ask
	Outage       *events.Outage       // of ProposeOpened, ProposeClosed, Uncommitted, Adopted and Lost; not to be changed
	Last         uint64               // of the proposals: the check's last sequence, 0 if it has none
	Try          int                  // of the proposals and of Uncommitted: 1 for the first
	Able, Agree  int                  // of Blind and NotBlind: how many sites can run the check, and how many are needed
	Code         troublecode.Code     // of Blind
	Since        time.Time            // of Uncommitted: when it was decided
	Ended        *Ended               // of Dismissed, and of Adopted if a round of this arbiter led to Outage
}
