package drill

import (
	"encoding/hex"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// Lasts is how long a drill waits for an acknowledgement.
	Lasts = 30 * time.Minute
	// Pause is the least time between the starts of two drills of one person, as between two test notifications.
	Pause = time.Minute
)

// idPrefix tells the id of a drill from that of an outage, which is a hash of the same form. So the token in a link says what it is
// about, and the acknowledgement of an outage never waits for the record of a drill.
const idPrefix = "d121110000"

// NewID returns the id for a new drill.
func NewID(random [3]byte) string { return idPrefix + hex.EncodeToString(random[:]) }

// IsID reports whether the id in a token is that of a drill.
func IsID(id string) bool { return strings.HasPrefix(id, idPrefix) }

// Record is all that the nodes remember about the drills and answers of one person.
type Record struct {
	Person   string     `json:"person"`
	Drill    Drill      `json:"drill,omitzero"`    // the latest one
	Open     []Incident `json:"open,omitempty"`    // also of earlier drills
	Answered Answer     `json:"answered,omitzero"` // the latest answer to a drill or an outage
	Earlier  []Trace    `json:"earlier,omitempty"` // of the drills before the latest one, newest first
	Mended   []string   `json:"mended,omitempty"`  // steps that have failed in the latest drill, and through which she has answered since
}

// Validate returns an error if the record can't be used.
func (r *Record) Validate() error {
	if len(r.Drill.Steps) > events.MaxPersonSteps {
		return errors.New("a drill has too many steps")
	}
	return events.ValidateCredential(events.CredentialOperator, r.Person)
}

// Busy reports whether a mailer has something to do, now or later.
func (r *Record) Busy() bool { return !r.Drill.Settled() || len(r.Open) > 0 }

// clone returns a record that can be changed without changing this one.
func (r Record) clone() Record {
	r.Drill.Steps = slices.Clone(r.Drill.Steps)
	r.Open = slices.Clone(r.Open)
	r.Mended = slices.Clone(r.Mended)
	return r
}

// Outcome is how a drill has ended.
type Outcome string

// The outcomes.
const (
	Answered    Outcome = "answered"    // she has acknowledged it
	Unanswered  Outcome = "unanswered"  // the time is over
	Stopped     Outcome = "stopped"     // an admin has acknowledged it for her
	Undelivered Outcome = "undelivered" // no step could be sent
	Interrupted Outcome = "interrupted" // the time is over, and the nodes haven't sent all steps
)

// Drill is one drill. The zero value is none.
type Drill struct {
	ID      string    `json:"id"`
	Person  string    `json:"person"`
	By      string    `json:"by"` // who has started it
	Began   time.Time `json:"began"`
	Steps   []Step    `json:"steps"`
	Digest  string    `json:"digest"`            // of her steps when it began: see Digest
	Outcome Outcome   `json:"outcome,omitempty"` // empty: it runs
	Ended   time.Time `json:"ended,omitzero"`

	Answer    Answer `json:"answer,omitzero"` // only if it was answered
	StoppedBy string `json:"stopped_by,omitempty"`
}

// Deadline returns when the drill stops waiting for her.
func (d Drill) Deadline() time.Time { return d.Began.Add(Lasts) }

// Runs reports whether no node has ended the drill yet.
func (d Drill) Runs() bool { return d.ID != "" && d.Outcome == "" }

// Settled reports whether the drill has ended, and the results of all its steps are known.
func (d Drill) Settled() bool { return !d.Runs() && !d.has(Sending) }

// Passed reports whether she has answered, and every step that was tried could be sent.
func (d Drill) Passed() bool { return d.Outcome == Answered && !d.has(Failed) }

// Awaits reports whether the drill runs, and a node has tried to send it to an address. Even a step that has failed may arrive.
func (d Drill) Awaits(address string) bool {
	i := d.stepTo(address)
	return d.Runs() && i >= 0 && !d.Steps[i].First.IsZero()
}

func (d Drill) has(states ...State) bool {
	return slices.ContainsFunc(d.Steps, func(s Step) bool { return slices.Contains(states, s.State) })
}

func (d Drill) stepTo(address string) int {
	return slices.IndexFunc(d.Steps, func(s Step) bool { return events.SameRecipient(s.To, address) })
}

// State is what has become of a step.
type State string

// The states.
const (
	Waiting  State = "waiting"
	Sending  State = "sending"
	Sent     State = "sent"
	Missed   State = "missed" // the phone has rung, and nobody answered
	Failed   State = "failed"
	Skipped  State = "skipped"   // it is no part of the drill
	NotTried State = "not_tried" // the drill ended first
)

// Step is one of her steps in a drill.
type Step struct {
	To     string        `json:"to"`
	After  events.Millis `json:"after_ms"`
	State  State         `json:"state"`
	Node   string        `json:"node,omitempty"`   // that sends it
	Time   time.Time     `json:"time,omitzero"`    // when that node began
	Done   time.Time     `json:"done,omitzero"`    // and when it knew the result
	Detail string        `json:"detail,omitempty"` // why it waits, is skipped or has failed, or what became of a call

	First time.Time `json:"first,omitzero"`  // when the first attempt began; zero: nothing can have arrived
	Tried int       `json:"tried,omitempty"` // how many attempts have a result
	Again time.Time `json:"again,omitzero"`  // when the next attempt is due, if the drill still runs then
}

func (s Step) mayHaveArrived() bool {
	return s.State == Sending || s.State == Sent || s.State == Missed
}

// Incident is what a step may have opened at a service, such as an alert in an incident manager or a push that repeats. It needs an end.
type Incident struct {
	Drill     string    `json:"drill"`
	To        string    `json:"to"`
	Since     time.Time `json:"since"`
	Reference string    `json:"reference,omitempty"` // the service's name for the message
	Claimed   time.Time `json:"claimed,omitzero"`    // when a mailer began to send the step or the end; zero: none does
}
