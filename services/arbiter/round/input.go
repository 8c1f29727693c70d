package round

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Input is something that happened. Most inputs are the types of this file.
type Input interface{ input() }

// Arrived is a result that arrived now: an answer to a confirmation or an ordinary one. Both are votes.
type Arrived struct{ Result *events.Result }

// History is a result that arrived before this arbiter started. It shows the latest state of a node. It is no vote and
// starts no round. It is ignored if the check is not configured, or if the node has sent a newer result.
type History struct {
	Result *events.Result
	Time   time.Time // when it arrived, by the clock of the bus
}

// NodePresent is a node that reports that it is up, for the first time or again.
type NodePresent struct{ Presence *events.Presence }

// NodeGone is a node that stopped, or stopped reporting.
type NodeGone struct{ Node string }

// CatalogChanged replaces the configured checks. A current round continues with the definition from its start. The checks are sorted by
// host and test, and nobody may change them afterwards.
type CatalogChanged struct {
	Checks []events.Definition
	Paused []events.Pause
	Off    map[events.Check]string // as in the catalog
}

// Committed is an event in the log, whichever arbiter proposed it. Events with an old sequence are ignored, so the caller
// can repeat them.
type Committed struct {
	Outage *events.Outage
	Seq    uint64
}

// ProposalFailed means that an event could not be written, or that another one was first. In the latter case, the caller
// passes the other one as Committed first.
type ProposalFailed struct {
	Check events.Check
	ID    string // of the event
	// Waited is how long the attempt has waited behind others before it began.
	Waited time.Duration
}

// Remembered is an event that this arbiter published as uncommitted before a restart. The caller passes it when the log has
// been read and the check is configured. It is ignored if the log has a newer event of the check, or if there is a new
// decision. Otherwise it is proposed like any other decision.
type Remembered struct {
	Outage *events.Outage
	Since  time.Time // when it was decided
}

// Slept means that no arbiter ran on this node for some time before the start. The caller passes it at the start, and again
// when it knows which checks other nodes ran in the meantime.
type Slept struct {
	From, To time.Time
	Looked   map[events.Check]time.Time // when other nodes last ran a check before To, as far as is known
}

// Retry means that the log probably accepts events again. All proposals that wait for their next attempt are made now.
type Retry struct{}

// Tick is the input for the time that Next returned. Any other input does the same.
type Tick struct{}

func (Arrived) input()        {}
func (History) input()        {}
func (NodePresent) input()    {}
func (NodeGone) input()       {}
func (CatalogChanged) input() {}
func (Committed) input()      {}
func (ProposalFailed) input() {}
func (Remembered) input()     {}
func (Slept) input()          {}
func (Retry) input()          {}
func (Tick) input()           {}
