package outbox

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Effect is something for the caller to do. Effects may run at the same time. If ID isn't 0, exactly one Result with this id must follow.
type Effect struct {
	ID uint64
	Do Action
}

// Action is one of the types in this file.
type Action interface{ action() }

// Queue puts a notice into the queue, which accepts each id once.
type Queue struct{ Notice events.Notice }

// Store writes the record of a notice: one that waits, or a claim.
type Store struct {
	Waiting events.Waiting
	// Task is the task that the record replaces. If it is still held, the record is written once for its round, and the task acknowledged.
	// Without a task the record is written only if the last one has the sequence Expect (0: there is none), and Refused otherwise.
	Task, Expect uint64
}

// Delete deletes the record with this sequence, if it still exists.
type Delete struct{ Seq uint64 }

// Ack takes a task out of the queue.
type Ack struct{ Task uint64 }

// GiveBack puts a task back into the queue, if it is still held. It has no result.
type GiveBack struct {
	Task  uint64
	Delay time.Duration
}

// Handled answers Handed. With an Error the event comes again. It has no result.
type Handled struct {
	ID    uint64
	Error string
}

// Record stores deliveries, in this order. Each is published even if one before it couldn't be stored.
type Record struct{ Deliveries []events.Delivery }

// Remark stores a remark. The log accepts each id once.
type Remark struct{ Remark events.Remark }

// Journal writes to this node's disk who was notified without the queue. Only one is under way at a time.
type Journal struct {
	Told    []events.Told
	Sync    bool // it is on disk when it is done
	Replace bool // these are all entries
}

// Publish sends a plain message to all mailers, this one included. It has no result.
type Publish struct{ Message events.Message }

// Find reads what the logs have about a check or a trouble, and asks the leaders where some notices are.
//
// Its Result has the events from Since on, unless that is zero, and then the last event, from the leader if there is one. For a check it
// has the remarks from Remarks on, and all of an outage that lasts. Then it searches for each notice, in this order: in the queue, the
// records and the deliveries. That is its way, so it can't slip through.
type Find struct {
	Check   events.Check      // zero, if it is about a trouble or a bulletin
	Trouble events.TroubleKey // likewise
	Since   time.Time
	Remarks time.Time
	Notices []string
}

// ReadEvents reads any copy of the logs, and gives each event to Step before its Result: the last one of each trouble, with Last that of
// each check, and the events of outages from Since on.
type ReadEvents struct {
	Last  bool
	Since time.Time
}

// ReadRest does the same for the remarks and deliveries from Since on, and for all silences. It also reads all records, unless there are
// as many as Records says.
type ReadRest struct {
	Since   time.Time
	Records int // AllRecords, NoRecords, or their number
}

// Special values of ReadRest.Records.
const (
	AllRecords = -1 // read them, however many there are
	NoRecords  = -2 // don't read them
)

// Probe is done if there is a majority, and the queue has a leader that hands out notices.
type Probe struct{}

// RunCheck makes nodes run a check now. Each result goes to Step as Voted. It ends when all have answered, or after Within.
type RunCheck struct {
	Run    events.Run
	Nodes  []string
	Within time.Duration
}

// Send makes one attempt to send one message. Just before that can't be undone, the caller makes sure that State.Permitted is true and
// that all Tasks are still held. Otherwise the Failure is Withdrawn.
type Send struct {
	Items    []letter.Item // to one recipient
	Host     *letter.Host
	Previous map[string]string // by outage or trouble: the channel's reference for its first message about it
	Thread   map[string]string // by outage: its reference for the first message about the host
	Tasks    []uint64
	Turn     bool // it is sent without the queue: the caller reports Progress, and gives up after told.ClaimFor without any
}

// Level is how important a Note is.
type Level uint8

// The levels.
const (
	Debug Level = iota
	Info
	Warning
	Error
)

// Counter is a metric that a Note adds to.
type Counter uint8

// The counters.
const (
	CountNothing Counter = iota
	CountSent
	CountFailed
	CountUncommitted
	CountSuppressed
)

// Note is a line for the log. It has no result.
type Note struct {
	Level Level
	Text  string
	Error string

	Check                     events.Check // what it is about: one of Check with Outage, Trouble and Bulletin, or none
	Outage, Trouble, Bulletin string
	Attempt                   int

	Counter Counter
	Count   int
	Cause   events.Cause // of CountSuppressed
}

// Report reports a problem of this mailer; without one, it says that the problem with this key is resolved. It has no result.
type Report struct {
	Key     string
	Problem *events.Problem
}

func (Queue) action()      {}
func (Store) action()      {}
func (Delete) action()     {}
func (Ack) action()        {}
func (GiveBack) action()   {}
func (Handled) action()    {}
func (Record) action()     {}
func (Remark) action()     {}
func (Journal) action()    {}
func (Publish) action()    {}
func (Find) action()       {}
func (ReadEvents) action() {}
func (ReadRest) action()   {}
func (Probe) action()      {}
func (RunCheck) action()   {}
func (Send) action()       {}
func (Note) action()       {}
func (Report) action()     {}
