package alert

import (
	"context"
	"errors"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Action is what a report says about an alert.
type Action string

// The actions.
const (
	Fire        Action = "fire"        // it has begun, or it goes on
	Resolve     Action = "resolve"     // its sender says that it is over
	Acknowledge Action = "acknowledge" // somebody has acknowledged it at its sender
	Close       Action = "close"       // a person ends it

	expire Action = "expire" // only in records: it wasn't repeated in time
)

// Report is one thing that a sender or a person says about one alert, whatever format it came in.
type Report struct {
	Sender string `json:"sender"` // the file in inbound.d; with Alert.Manual the person
	Key    string `json:"key"`    // the sender's identity of the alert: a fingerprint, a dedup_key, an alias or an id
	Action Action `json:"action"`
	// Member tells apart the alerts that share a key: the hosts of a script, or the members of a group. Without it, the report is about
	// the key's own alert.
	Member string `json:"member,omitempty"`

	Host    string       `json:"host,omitempty"` // of Fire: a valid host
	Name    string       `json:"name,omitempty"` // of Fire: the alert's name as the sender writes it, which begins the name of its test
	Alert   events.Alert `json:"alert,omitzero"` // of Fire
	Warning bool         `json:"warning,omitempty"`

	Starts time.Time     `json:"starts,omitzero"`  // by the sender's clock; zero: it didn't say
	Ends   time.Time     `json:"ends,omitzero"`    // of Resolve, by the sender's clock; zero: it didn't say
	Expire time.Duration `json:"expire,omitempty"` // of Fire: the alert ends unless it is repeated within this time; 0: never
	Test   bool          `json:"test,omitempty"`   // of Fire: it is the sender's test, so Expire holds whatever the sender's file says

	Check  events.Check `json:"check,omitzero"`   // of Close, which has no key
	By     string       `json:"by,omitempty"`     // of Acknowledge and Close: who did it
	Reason string       `json:"reason,omitempty"` // of Close; of a Resolve that doesn't say that all is well, what the sender has done
	Caveat string       `json:"caveat,omitempty"` // of a Resolve that counts as a recovery: why it may be none

	Node     string    `json:"node"`     // that received it; the Intake sets it, and Received
	Received time.Time `json:"received"` // by that node's clock

	format int // see Mark.Format; the book sets it
}

// ErrUnsafe is returned if reports can't be kept on two nodes. The sender has to try again.
var ErrUnsafe = errors.New("this node can't keep the alert safely now")

// Intake takes reports. If Accept returns nil, none of them is lost, also if this node dies at once.
type Intake interface {
	Accept(ctx context.Context, reports []Report) error
}
