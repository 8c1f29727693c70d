package events

import (
	"cmp"
	"fmt"
	"strconv"
	"time"
)

// RemarkKind is what happened to the notifications of an outage. Newer versions may add kinds: readers ignore unknown ones.
type RemarkKind string

// The kinds of remarks.
const (
	Acknowledged   RemarkKind = "acknowledged"   // an operator acknowledged the outage: no more reminders
	Unacknowledged RemarkKind = "unacknowledged" // an operator undid that, or its time was over: reminders again
	Suppressed     RemarkKind = "suppressed"     // nobody is notified of an event, on purpose; see Cause
	Reminded       RemarkKind = "reminded"       // people are reminded that it is still down, or notified late of an outage that was suppressed
	Flapping       RemarkKind = "flapping"       // it goes down and up: people are notified once, then not until it is steady
	Steady         RemarkKind = "steady"         // it stopped flapping and is up
	Commented      RemarkKind = "commented"      // a person wrote Reason, perhaps after the end; it changes nothing, and its Step is in no order
)

// RemarkKinds lists every kind.
var RemarkKinds = []RemarkKind{Acknowledged, Unacknowledged, Suppressed, Reminded, Flapping, Steady, Commented}

func (k RemarkKind) validate() error {
	if err := oneOf("kind of remark", k, RemarkKinds); err != nil {
		return fmt.Errorf("%w: %w", err, ErrEvent)
	}
	return nil
}

// Cause is why nobody is notified.
type Cause string

// The causes.
const (
	BySilence     Cause = "silence"     // the check is silenced
	ByMaintenance Cause = "maintenance" // the host has a maintenance window
	ByParent      Cause = "parent"      // a parent of the host is down
	ByFlapping    Cause = "flapping"    // the check is flapping; people were notified of that
	ByFor         Cause = "for"         // the outage hasn't lasted as long as Definition.For; of an end: it never did
)

// Causes lists every cause.
var Causes = []Cause{BySilence, ByMaintenance, ByParent, ByFlapping, ByFor}

func (c Cause) validate() error { return oneOf("cause", c, Causes) }

// Remark records something about the notifications of an outage: an operator acknowledged it, or a mailer notified people or had a
// reason not to. A remark never changes whether the check is down.
type Remark struct {
	V      int    `json:"v"`
	ID     string `json:"id"` // RemarkID; all mailers use the same id, so the log has each remark once
	Outage string `json:"outage"`
	Check
	Kind   RemarkKind `json:"kind"`
	Step   int        `json:"step"`            // counts the remarks of this kind about this outage, from 1; of Unacknowledged: see AcknowledgedBy
	Event  Event      `json:"event,omitempty"` // only in Suppressed: the event that nobody was notified of
	Cause  Cause      `json:"cause,omitempty"` // only in Suppressed: why
	Until  time.Time  `json:"until,omitzero"`  // only in Suppressed: when the cause ends, if known
	Ends   time.Time  `json:"ends,omitzero"`   // in Acknowledged: when it ends by itself; in Unacknowledged: that it has, and when
	Time   time.Time  `json:"time"`
	By     string     `json:"by"`     // the operator, the recipient who was notified, or the mailer
	Reason string     `json:"reason"` // one sentence for people

	// Code says to programs what Reason says to people, such as "first" for a reminder that is the first notification. "plain" adds
	// nothing to Kind, and readers treat a value that they don't know like that. It is empty in old stored remarks.
	Code string `json:"code,omitempty"`
	For  Millis `json:"for_ms,omitempty"` // of an opening that is suppressed ByFor: how long the outage has to last
}

// RemarkID returns the id of a remark.
func RemarkID(outage string, k RemarkKind, step int) string {
	return outage + "-" + string(k) + "-" + strconv.Itoa(step)
}

// AcknowledgedBy returns the remark by which an outage is acknowledged now; nil if it isn't. remarks are those about the outage, in any
// order; others among them are ignored. Unacknowledged has the Step of the latest acknowledgement that it undoes, so clocks don't matter.
// An acknowledgement with Ends counts until a mailer has undone it.
func AcknowledgedBy(outage string, remarks []Remark) (by *Remark) {
	undone := 0
	for i := range remarks {
		switch r := &remarks[i]; {
		case r.Outage != outage:
		case r.Kind == Unacknowledged:
			undone = max(undone, r.Step)
		case r.Kind == Acknowledged && (by == nil || r.Step >= by.Step):
			by = r
		}
	}
	if by == nil || by.Step <= undone {
		return nil
	}
	return by
}

// Subject returns the subject under which the remark is stored.
func (r *Remark) Subject() string { return RemarkSubject(r.Kind, r.Check) }

// Validate returns an error if a field breaks the rules.
func (r *Remark) Validate() error {
	if err := r.Kind.validate(); err != nil {
		return err
	}
	if err := r.Check.Validate(); err != nil {
		return err
	}
	if err := validateID("outage", r.Outage); err != nil {
		return err
	}
	if r.Step < 1 || r.Step > maxSteps {
		return fmt.Errorf("step %d: want 1 or more", r.Step)
	}
	if want := RemarkID(r.Outage, r.Kind, r.Step); r.ID != want {
		return fmt.Errorf("id %q: want %q", Excerpt(r.ID), want)
	}
	if r.Kind == Suppressed {
		if err := cmp.Or(r.Event.validate(), r.Cause.validate()); err != nil {
			return err
		}
	} else if r.Event != "" || r.Cause != "" || !r.Until.IsZero() {
		return fmt.Errorf("event, cause and until: only allowed in %s", Suppressed)
	}
	if !r.Ends.IsZero() && r.Kind != Acknowledged && r.Kind != Unacknowledged {
		return fmt.Errorf("ends: only allowed in %s and %s", Acknowledged, Unacknowledged)
	}
	if r.Time.IsZero() {
		return fmt.Errorf("time is missing")
	}
	return cmp.Or(
		validateTime("time", r.Time),
		validateTime("until", r.Until),
		validateTime("ends", r.Ends),
		validateText("by", r.By, maxShortText),
		validateText("code", r.Code, maxShortText),
		validateText("reason", r.Reason, MaxReason),
	)
}

func (r *Remark) tidy() {
	r.Time, r.Until, r.Ends = stamp(r.Time), stamp(r.Until), stamp(r.Ends)
	r.For = r.For.round()
	r.By, r.Reason = CleanText(r.By, maxShortText), CleanText(r.Reason, MaxReason)
}

func (r *Remark) version() *int                 { return &r.V }
func (r *Remark) belongsOn(subject string) bool { return subject == r.Subject() }
