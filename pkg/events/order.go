package events

import (
	"cmp"
	"fmt"
	"time"
)

// OrderKind is what a member should do for an operator.
type OrderKind string

// The kinds of orders.
const (
	OrderAcknowledge   OrderKind = "acknowledge"   // acknowledge the open outage of Check
	OrderRemind        OrderKind = "remind"        // the same for the time For
	OrderUnacknowledge OrderKind = "unacknowledge" // undo the acknowledgement of the open outage of Check
	OrderSilence       OrderKind = "silence"       // silence Pattern for the time For
	OrderPlan          OrderKind = "plan"          // the same from the time From on
	OrderLift          OrderKind = "lift"          // remove the silence with the id Silence
	OrderTry           OrderKind = "try"           // run Check now, on Nodes
	OrderComment       OrderKind = "comment"       // store Because as a comment on Outage, or on the latest outage of Check
)

// OrderKinds lists every kind.
var OrderKinds = []OrderKind{OrderAcknowledge, OrderUnacknowledge, OrderSilence, OrderPlan, OrderLift, OrderTry, OrderRemind, OrderComment}

func (k OrderKind) validate() error { return oneOf("order", k, OrderKinds) }

// Order is a request from an operator to a member. By can't be forged: the bus lets only that operator publish on the subject.
type Order struct {
	V       int       `json:"v"`
	By      string    `json:"by"`
	Kind    OrderKind `json:"kind"`
	Check   *Check    `json:"check,omitempty"`
	Pattern string    `json:"pattern,omitempty"` // see ValidatePattern
	For     Millis    `json:"for_ms,omitempty"`
	From    time.Time `json:"from,omitzero"` // only of OrderPlan
	Because string    `json:"because,omitempty"`
	Silence string    `json:"silence,omitempty"` // id of a silence
	Nodes   []string  `json:"nodes,omitempty"`
	Outage  string    `json:"outage,omitempty"` // id of an outage of Check; only of OrderComment
}

// Subject returns the subject on which the order is published.
func (o *Order) Subject() string { return SubjectDo + o.By }

// Validate returns an error if a field breaks the rules or a field that the kind needs is missing.
func (o *Order) Validate() error {
	if err := cmp.Or(ValidateCredential(CredentialOperator, o.By), o.Kind.validate(), validateText("because", o.Because, MaxBecause)); err != nil {
		return err
	}
	if o.From.IsZero() == (o.Kind == OrderPlan) {
		return fmt.Errorf("%s: a planned silence needs a start, and no other order has one", o.Kind)
	}
	switch o.Kind {
	case OrderSilence, OrderPlan:
		if o.For.Duration() < time.Second || o.For.Duration() > MaxSilence {
			return fmt.Errorf("silence for %v: want 1 second to %d days", o.For, MaxSilence/(24*time.Hour))
		}
		return cmp.Or(ValidatePattern(o.Pattern), validateTime("from", o.From))
	case OrderLift:
		return validateWord("silence", o.Silence, MaxTestLen, true)
	case OrderComment:
		return o.validateComment()
	case OrderRemind:
		if o.For.Duration() < time.Minute || o.For.Duration() > MaxSilence { // Nobody is reminded within a minute of a notification.
			return fmt.Errorf("acknowledge for %v: want 1 minute to %d days", o.For, MaxSilence/(24*time.Hour))
		}
		fallthrough
	default:
		if o.Check == nil {
			return fmt.Errorf("%s: no check", o.Kind)
		}
		return cmp.Or(o.Check.Validate(), validateNodes(o.Nodes))
	}
}

func (o *Order) validateComment() error {
	if o.Check == nil || o.Because == "" {
		return fmt.Errorf("%s: want a check and a text", o.Kind)
	}
	if o.Outage == "" {
		return o.Check.Validate()
	}
	return cmp.Or(o.Check.Validate(), validateID("outage", o.Outage))
}

func (o *Order) tidy() {
	o.Because, o.For, o.Nodes = CleanText(o.Because, MaxBecause), o.For.round(), omitEmpty(o.Nodes)
}

func (o *Order) version() *int                 { return &o.V }
func (o *Order) belongsOn(subject string) bool { return subject == o.Subject() }
