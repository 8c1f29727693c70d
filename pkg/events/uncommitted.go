package events

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Without a majority, nothing can be committed. If two nodes agree on an outage then, people are notified anyway after UncommittedAfter:
// a duplicate is better than silence. The nodes that can still reach each other coordinate that with the messages in this file. They are
// plain NATS and never stored.

// UncommittedAfter is how long a decision waits to be committed before people are notified without that. It is longer than an election,
// which takes 9 s at most.
const UncommittedAfter = 30 * time.Second

// Uncommitted is a decision that an arbiter can't commit. The arbiter publishes it again every few seconds until it can.
type Uncommitted struct {
	V       int       `json:"v"`
	By      string    `json:"by"`    // the arbiter's node
	Since   time.Time `json:"since"` // when the arbiter decided
	Outage  *Outage   `json:"outage,omitempty"`
	Trouble *Trouble  `json:"trouble,omitempty"` // either this or Outage is set
}

// Subject returns the subject on which the message is published.
func (u *Uncommitted) Subject() string { return SubjectUncommitted + u.By }

// Validate returns an error if a field breaks the rules.
func (u *Uncommitted) Validate() error {
	if err := ValidateNode(u.By); err != nil {
		return err
	}
	if (u.Outage == nil) == (u.Trouble == nil) {
		return fmt.Errorf("want an outage or a trouble")
	}
	return cmp.Or(validateTime("since", u.Since), validateCarried(u.Outage, u.Trouble))
}

// validateCarried checks the event inside another message.
func validateCarried(o *Outage, t *Trouble) error {
	for _, event := range []struct {
		set bool
		m   Message
	}{{o != nil, o}, {t != nil, t}} {
		if !event.set {
			continue
		}
		if err := validateVersion(*event.m.version(), Version); err != nil {
			return fmt.Errorf("event: %w", err)
		}
		if err := event.m.Validate(); err != nil {
			return err
		}
	}
	return nil
}

func (u *Uncommitted) tidy() {
	u.Since = stamp(u.Since)
	if u.Outage != nil {
		o := *u.Outage
		o.V = Version
		o.tidy()
		u.Outage = &o
	}
	if u.Trouble != nil {
		u.Trouble = u.Trouble.tidied()
	}
}

func (u *Uncommitted) version() *int                 { return &u.V }
func (u *Uncommitted) belongsOn(subject string) bool { return subject == u.Subject() }

// About returns the subject on which the event will be published once committed. It identifies the decision in Told and ToldAsk.
func (u *Uncommitted) About() string {
	if u.Trouble != nil {
		return TroubleSubject(u.Trouble.Event, u.Trouble.TroubleKey)
	}
	return OutageSubject(u.Outage.Event, u.Outage.Check)
}

// Told says that a mailer notifies people of an event that is not committed. So no other mailer notifies them too, neither now nor when
// the event is committed. The mailer publishes it before it starts (Claim), when it is done, and in answer to ToldAsk.
type Told struct {
	V          int       `json:"v"`
	By         string    `json:"by"`               // the mailer's node
	About      string    `json:"about"`            // Uncommitted.About
	Event      string    `json:"event"`            // id of the event
	Claim      bool      `json:"claim"`            // true: the mailer is about to notify them; false: it has
	Queued     bool      `json:"queued,omitempty"` // the notifications go through the queue, so nobody else should notify them now
	Recipients []string  `json:"recipients"`       // sorted
	Decided    time.Time `json:"decided"`          // when the arbiter decided
	Time       time.Time `json:"time"`             // when people were notified, or when the mailer claimed it
}

// MaxTold is how many recipients one Told has at most.
const MaxTold = 10_000

// Subject returns the subject on which the message is published.
func (t *Told) Subject() string { return SubjectTold + t.By }

// Validate returns an error if a field breaks the rules.
func (t *Told) Validate() error {
	if err := ValidateNode(t.By); err != nil {
		return err
	}
	if err := validateAbout(t.About); err != nil {
		return err
	}
	if err := validateID("event", t.Event); err != nil {
		return err
	}
	if len(t.Recipients) > MaxTold {
		return fmt.Errorf("recipients: %d of them, at most %d are allowed", len(t.Recipients), MaxTold)
	}
	for _, r := range t.Recipients {
		if err := validateStoredRecipient(r); err != nil {
			return err
		}
	}
	return cmp.Or(validateTime("decided", t.Decided), validateTime("time", t.Time))
}

func validateAbout(s string) error {
	if strings.HasPrefix(s, SubjectTroubles) {
		_, _, err := ParseTroubleSubject(s)
		return err
	}
	_, _, err := ParseOutageSubject(s)
	return err
}

func (t *Told) tidy() {
	t.Decided, t.Time = stamp(t.Decided), stamp(t.Time)
	t.Recipients = neverNull(slices.Sorted(slices.Values(t.Recipients)))
}

func (t *Told) version() *int                 { return &t.V }
func (t *Told) belongsOn(subject string) bool { return subject == t.Subject() }

// ToldAsk asks all mailers whom they have notified of an event without a majority. Each answers with its Told messages.
type ToldAsk struct {
	V     int    `json:"v"`
	By    string `json:"by"`    // the mailer that asks
	About string `json:"about"` // as in Told
}

// Subject returns the subject on which the request is published.
func (a *ToldAsk) Subject() string { return SubjectToldAsk + a.By }

// Validate returns an error if a field breaks the rules.
func (a *ToldAsk) Validate() error {
	if err := ValidateNode(a.By); err != nil {
		return err
	}
	return validateAbout(a.About)
}

func (a *ToldAsk) tidy()                         {}
func (a *ToldAsk) version() *int                 { return &a.V }
func (a *ToldAsk) belongsOn(subject string) bool { return subject == a.Subject() }
