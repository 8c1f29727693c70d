package outbox

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/phone"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Input is something that a mailer has heard, read or done. Inputs may come in any order, and more than once.
type Input interface{ apply(*State) }

// Tick says that time has passed. The caller sends one at Next, and at least every second: a longer break between two steps counts as a
// pause of the process. The time of each step has its monotonic reading, which shows when the wall clock was set.
type Tick struct{}

// Gap says that messages may have been missed, because a connection was made anew.
type Gap struct {
	Complete bool // no message was missed, but the copies of the logs have caught up since the last Gap
}

// Stop says that the mailer stops. It gives back what it hasn't begun to send, and is Idle when the rest is recorded.
type Stop struct{}

// Configured is the configuration as this node's copy has it.
type Configured struct{ Catalog events.Catalog }

// Present is the presence of a node.
type Present struct{ events.Presence }

// Committed is an event from its log.
type Committed struct {
	Event
	Read bool // it was read, not heard at its commit
}

// Handed is an event that a consumer has handed to this mailer. Handled answers it.
type Handed struct {
	ID uint64
	Event
	Catalog events.Catalog // from its leader
}

// HeldUp is an event from a consumer that can't be Handed yet, because the leader of the configuration hasn't answered for Timing.Courtesy.
type HeldUp struct{ Event }

// Remarked is a remark from its log.
type Remarked struct {
	events.Remark
	Read bool // it was read, not heard when it was stored
}

// Silenced is a silence that is new, changed or was read.
type Silenced struct{ events.Silence }

// Queued is a notice that a mailer has offered to the queue. The queue may have refused it.
type Queued struct{ events.Notice }

// Waits is a record that was read, or that a mailer has offered to the stream. The stream may have refused it.
type Waits struct {
	events.Waiting
	Read bool
}

// Delivered is a delivery that was read, or that a mailer has offered to the log. It is true even if the log has refused it.
type Delivered struct {
	events.Delivery
	Read bool
}

// Task is a notice that the queue has handed to this mailer. Ack, GiveBack, or a Store that is done ends it.
type Task struct {
	ID uint64
	events.Notice
	Attempt int       // how often the queue has handed it out
	Queued  time.Time // by the clock of the queue's leader
	Place   uint64    // its sequence in the queue
	NoRoute bool      // this node lacks the program or the settings to reach the recipient
}

// Uncommitted is an event that an arbiter can't commit, or whose notices the bus doesn't hand out.
type Uncommitted struct{ events.Uncommitted }

// Told is a claim or a notification without the queue, of any mailer.
type Told struct{ events.Told }

// Asked is a mailer's question who was notified without the queue.
type Asked struct{ events.ToldAsk }

// Bulletin is a text for one recipient that is about no outage and no trouble. The recipient gets each key once.
type Bulletin struct {
	events.Bulletin
	To  string
	Due time.Time
}

// Recovered says that a test without a mail has found that the mail server works again, or accepts this recipient again.
type Recovered struct{ Recipient string }

// Voted is one node's result for the RunCheck with this id.
type Voted struct {
	ID   uint64
	Node string
	Vote events.Vote
}

// Progress says that the server has replied during a Send without the queue.
type Progress struct{}

// Outcome is how an effect ended.
type Outcome uint8

// The outcomes.
const (
	Unknown Outcome = iota // there was no answer: it may have happened
	Done
	Refused // it surely hasn't happened
)

// Result is the outcome of the effect with this id.
type Result struct {
	ID      uint64
	Outcome Outcome
	Error   string        // why it isn't done
	Waited  time.Duration // behind other effects, before it began

	NoLeader bool   // of a Probe that isn't done: the log of outages has no leader
	Rejected bool   // of a Queue or Store that isn't done: the stream has answered that it can't store it, for example because it is full
	Full     bool   // of a Store that is rejected: it is full
	Seq      uint64 // of a Store without a task: the record's new sequence

	Answer  string        // of a Send that is done: the server's reply, or the channel's reference
	Code    delivery.Code // of the same
	Failure *Failure      // of any other Send

	Events  []Event // of a Find
	Remarks []events.Remark
	Found   []Found // one for each of Find.Notices
}

// Found is where the leaders have a notice.
type Found struct {
	Record   *events.Waiting
	Seq      uint64         // of the record
	Place    uint64         // in the queue; 0: it isn't there
	Notice   *events.Notice // from the queue, if this version can read it
	Delivery *events.Delivery
}

// Fault is what has to change before somebody can be notified.
type Fault uint8

// The faults.
const (
	Temporary   Fault = iota // nothing: it may pass by itself
	BadSettings              // our settings, or what the server thinks of them
	BadAddress               // the recipient: the server will never accept anything for it
	BadText                  // the text
	Withdrawn                // it is no attempt: the permit had ended, or the mailer stops
)

// Failure is why an attempt to notify somebody failed, by mail or through a channel. Its text has no secret.
type Failure struct { //nolint:errname // It is named like the failures of packages smtp and channels.
	Fault   Fault
	Text    string
	Waits   events.WaitsFor // what may bring the next attempt forward
	After   time.Duration   // the service asked to wait for so long
	Hint    string          // what to do about it, for the log
	NoRoute bool            // as in Task
	Unclear bool            // the message may have arrived all the same
	InVain  phone.InVain    // of a call that is given up
	Busy    bool            // of a call: another one to this phone is under way
	Yielded bool            // of a test call: an outage has taken the line
}

// Error returns what happened.
func (f *Failure) Error() string { return f.Text }
