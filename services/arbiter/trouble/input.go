package trouble

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Input is something that happened. The inputs are types of this package.
type Input interface{ input() }

// Blind is a check that too few sites can run, as decided by package round.
type Blind struct {
	Check events.BlindCheck
	Code  troublecode.Code
}

// NotBlind is a check that enough sites can run. Before, it was blind or presumed to be.
type NotBlind struct{ Check events.Check }

// Covered says which checks are in a silence or maintenance. The caller passes it every second. Is is pure.
type Covered struct{ Is func(events.Check) bool }

// Configured has all configured checks, sorted by host and test. A check that was removed is no longer blind.
type Configured struct{ Checks []events.Definition }

// NodePresent is a node that reports that it is up. The caller passes each report.
type NodePresent struct {
	Node    string
	Offline bool // it doesn't reach the Internet
}

// NodeGone is a node that stopped reporting, or stopped with a goodbye.
type NodeGone struct {
	Node    string
	Goodbye bool
}

// Majority reports whether a decision could be committed. The caller passes it regularly. Before the first time there is none.
type Majority struct {
	There bool
	Lone  bool          // the node is the only one, and isn't growing into a cluster
	Why   string        // why there is none, for people
	Late  time.Duration // for how long it may have been missing before the caller noticed
}

// Remembered is the event about the missing majority that this arbiter published before a restart. The caller passes it when the
// log has been read. It is ignored if the log has it, or a later one.
type Remembered struct{ Trouble *events.Trouble }

// Committed is an event in the log, whichever arbiter proposed it. The caller can repeat it.
type Committed struct {
	Trouble *events.Trouble
	Seq     uint64
}

// ProposalFailed means that an event could not be written, or that another one was first. In the latter case, the caller passes
// the other one as Committed first.
type ProposalFailed struct {
	Key       events.TroubleKey
	ID        string // of the event
	Forgotten bool   // the log has lost the last known event of the key
}

// Tick is the input for the time that Next returned. Any other input does the same.
type Tick struct{}

func (Blind) input()          {}
func (NotBlind) input()       {}
func (Covered) input()        {}
func (Configured) input()     {}
func (NodePresent) input()    {}
func (NodeGone) input()       {}
func (Majority) input()       {}
func (Remembered) input()     {}
func (Committed) input()      {}
func (ProposalFailed) input() {}
func (Tick) input()           {}
