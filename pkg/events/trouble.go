package events

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Limits of a trouble event.
const (
	MaxBlindListed = 200 // checks listed in one event
	maxSteps       = 1 << 20
)

// TroubleKind is a kind of problem of dmonitor itself. Newer versions may add kinds: readers ignore unknown ones.
type TroubleKind string

// The kinds of trouble.
const (
	TroubleBlind    TroubleKind = "blind"    // too few sites can run some checks
	TroubleNode     TroubleKind = "node"     // a node is down
	TroubleMajority TroubleKind = "majority" // the members have no majority: nothing can be committed
	TroubleDisk     TroubleKind = "disk"     // the disk of a node is almost full, or fails
	TroubleReach    TroubleKind = "reach"    // some recipients can't be notified
	// TroubleCertificate: a certificate of https: auto can't be ordered or renewed. It is also the kind of the nodes' problems about that.
	TroubleCertificate TroubleKind = "certificate"
	TroubleLink        TroubleKind = "link"    // some nodes run, but can't reach each other
	TroubleCopy        TroubleKind = "copy"    // a node's copy of a log stays behind, although the node reports no fault of its disk
	TroubleSender      TroubleKind = "sender"  // a sender of alerts keeps using its former key
	TroubleCrashes     TroubleKind = "crashes" // a node keeps dying; it is also the kind of that node's problem
	TroubleUpgrade     TroubleKind = "upgrade" // a node is too old for this cluster; it is also the kind of the nodes' problems about that
	TroubleOffline     TroubleKind = "offline" // some nodes don't reach the Internet; it is also the kind of their problems
)

// TroubleKinds lists every kind.
var TroubleKinds = []TroubleKind{
	TroubleBlind, TroubleNode, TroubleMajority, TroubleDisk, TroubleReach, TroubleCertificate, TroubleLink, TroubleCopy, TroubleSender,
	TroubleCrashes, TroubleUpgrade, TroubleOffline,
}

// hasNode reports whether a trouble of this kind is about one node.
func (k TroubleKind) hasNode() bool {
	return k == TroubleNode || k == TroubleDisk || k == TroubleCrashes
}

func (k TroubleKind) validate() error {
	if err := oneOf("kind", k, TroubleKinds); err != nil {
		return fmt.Errorf("%w: %w", err, ErrEvent)
	}
	return nil
}

// TroubleEvent is what happened to a trouble. Newer versions may add events: readers ignore unknown ones.
type TroubleEvent string

// The events of a trouble.
const (
	Began TroubleEvent = "began"
	Grew  TroubleEvent = "grew" // blind: more checks are affected; disk: it has become urgent; reach: more recipients are affected; certificate: another name, or the end is near
	Ended TroubleEvent = "ended"
)

// TroubleEvents lists every event this version writes.
var TroubleEvents = []TroubleEvent{Began, Grew, Ended}

func (e TroubleEvent) validate() error {
	if !slices.Contains(TroubleEvents, e) {
		return fmt.Errorf("event %q: %w", Excerpt(string(e)), ErrEvent)
	}
	return nil
}

// EverybodyByMail stands for all recipients with a mail address, in place of a recipient.
const EverybodyByMail = "mail"

// aboutAll replaces the node in the subject of a trouble that isn't about one node.
const aboutAll = "all"

// TroubleKey is the subject matter of a trouble. There is at most one open trouble per key.
type TroubleKey struct {
	Kind TroubleKind `json:"kind"`
	Node string      `json:"node,omitempty"` // only for TroubleNode, TroubleDisk and TroubleCrashes
}

// String returns a key for people: "node fra", "blind".
func (k TroubleKey) String() string { return strings.TrimSpace(string(k.Kind) + " " + k.Node) }

func (k TroubleKey) tail() string { return string(k.Kind) + "." + cmp.Or(k.Node, aboutAll) }

// Validate returns an error if the kind is unknown, or if it needs a node and has none, or the other way round.
func (k TroubleKey) Validate() error {
	if err := k.Kind.validate(); err != nil {
		return err
	}
	if k.Kind.hasNode() {
		return ValidateNode(k.Node)
	}
	if k.Node != "" {
		return fmt.Errorf("node %q: kind %s has no node", Excerpt(k.Node), k.Kind)
	}
	return nil
}

// Trouble is one event of a problem of dmonitor itself. Like an outage, it is committed to its log by compare-and-swap, so operators are
// notified once, whichever node noticed it.
type Trouble struct {
	V       int    `json:"v"`
	ID      string `json:"id"`      // id of this event: TroubleEventID
	Trouble string `json:"trouble"` // id of the trouble, the same in all its events: TroubleID
	Step    int    `json:"step"`    // counts the events of this trouble, from 1
	TroubleKey
	Event  TroubleEvent `json:"event"`
	Time   time.Time    `json:"time"`             // when the arbiter decided, by its clock
	Began  time.Time    `json:"began"`            // when the problem began, as far as known
	Checks []BlindCheck `json:"checks,omitempty"` // the blind checks, sorted, at most MaxBlindListed; only for TroubleBlind, and empty when it ended
	Total  int          `json:"total,omitempty"`  // number of blind checks, including those not listed
	// Recipients are those who can't be notified, sorted, at most MaxList; only for TroubleReach, and empty when it ended. An entry "mail"
	// stands for everybody with a mail address.
	Recipients []string `json:"recipients,omitempty"`
	// Retired: the trouble ended because the node was removed for good, not because it is up again.
	Retired bool `json:"retired,omitempty"`
	// Urgent: the node stores nothing, so it doesn't count in the majority. Only for TroubleDisk.
	Urgent bool `json:"urgent,omitempty"`
	// Prober: the node is a remote prober, which connects to the members and is not in nodes.txt. Only for TroubleNode.
	Prober bool `json:"prober,omitempty"`
	// NotMonitored are the checks that no node can run without this one, sorted, at most MaxBlindListed. NotMonitoredTotal also counts
	// those that aren't listed. Only for the beginning of TroubleNode; old stored events lack both.
	NotMonitored      []Check `json:"not_monitored,omitempty"`
	NotMonitoredTotal int     `json:"not_monitored_total,omitempty"`

	Reason string `json:"reason"` // one sentence for people
	By     string `json:"by"`     // the arbiter whose proposal was committed

	// Code says to programs what Reason says to people, such as "overload" for checks that are blind because nodes drop them. "plain"
	// adds nothing to Kind, and readers treat a value that they don't know like that. It is empty in old stored events.
	Code string `json:"code,omitempty"`
	// Quotes is a fingerprint of the Problem that Reason quotes; empty if there is none, and in old stored events.
	Quotes string `json:"quotes,omitempty"`
}

// BlindCheck is a check that too few sites can run.
type BlindCheck struct {
	Check
	Able   int    `json:"able"`   // sites that can run it
	Agree  int    `json:"agree"`  // sites needed
	Reason string `json:"reason"` // one sentence for people

	// MistakeOn is the node whose file for the check has a mistake, so that the check isn't in the configuration. Otherwise it is empty.
	MistakeOn string `json:"mistake_on,omitempty"`
}

// TroubleID returns the id of a trouble, made from its key and the time it was found.
func TroubleID(k TroubleKey, found time.Time) string {
	return string(k.Kind) + "-" + cmp.Or(k.Node, aboutAll) + "-" + strconv.FormatInt(found.UnixMilli(), 10)
}

// TroubleEventID returns the id of an event of a trouble.
func TroubleEventID(trouble string, step int) string { return trouble + "-" + strconv.Itoa(step) }

// Subject returns the subject on which an arbiter proposes the event. Once committed, it is published on TroubleSubject.
func (t *Trouble) Subject() string { return ProposeTroubleSubject(t.Event, t.TroubleKey) }

// Validate returns an error if a field breaks the rules.
func (t *Trouble) Validate() error {
	if err := t.Event.validate(); err != nil {
		return err
	}
	if err := t.TroubleKey.Validate(); err != nil {
		return err
	}
	if err := validateID("trouble", t.Trouble); err != nil {
		return err
	}
	if t.Step < 1 || t.Step > maxSteps || (t.Step == 1) != (t.Event == Began) {
		return fmt.Errorf("step %d with event %s: want step 1 for began, and only for that", t.Step, t.Event)
	}
	if want := TroubleEventID(t.Trouble, t.Step); t.ID != want {
		return fmt.Errorf("id %q: want %q", Excerpt(t.ID), want)
	}
	grows := slices.Contains([]TroubleKind{TroubleBlind, TroubleDisk, TroubleReach, TroubleCertificate, TroubleSender}, t.Kind)
	if t.Event == Grew && !grows {
		return fmt.Errorf("event %s: only %s, %s, %s, %s and %s grow", t.Event, TroubleBlind, TroubleDisk, TroubleReach, TroubleCertificate, TroubleSender)
	}
	if t.Time.IsZero() || t.Began.IsZero() {
		return fmt.Errorf("time or began is missing")
	}
	if err := cmp.Or(t.validateChecks(), t.validateNotMonitored()); err != nil {
		return err
	}
	if len(t.Recipients) > MaxList || (t.Kind == TroubleReach && t.Event != Ended) != (len(t.Recipients) > 0) {
		return fmt.Errorf("recipients: %d in %s %s: want some if the trouble is %s and open, else none", len(t.Recipients), t.Kind, t.Event, TroubleReach)
	}
	for _, r := range t.Recipients {
		if r != EverybodyByMail {
			if err := validateStoredRecipient(r); err != nil {
				return err
			}
		}
	}
	return cmp.Or(
		validateTime("time", t.Time),
		validateTime("began", t.Began),
		validateText("reason", t.Reason, MaxReason),
		validateText("by", t.By, maxShortText),
		validateText("code", t.Code, maxShortText),
		validateText("quotes", t.Quotes, maxShortText),
	)
}

func (t *Trouble) validateChecks() error {
	if len(t.Checks) > MaxBlindListed || t.Total < len(t.Checks) {
		return fmt.Errorf("checks: %d listed, total %d: want at most %d listed, and not more than the total", len(t.Checks), t.Total, MaxBlindListed)
	}
	if (t.Kind == TroubleBlind && t.Event != Ended) != (t.Total > 0) {
		return fmt.Errorf("checks: %d in %s %s: want some if the trouble is blind and open, else none", t.Total, t.Kind, t.Event)
	}
	for _, c := range t.Checks {
		if err := c.Check.Validate(); err != nil {
			return err
		}
		if c.Able < 0 || c.Agree < 1 || c.Agree > MaxAgree {
			return fmt.Errorf("check %s: able %d, agree %d", c.Check, c.Able, c.Agree)
		}
		if err := validateText("reason", c.Reason, MaxReason); err != nil {
			return fmt.Errorf("check %s: %w", c.Check, err)
		}
	}
	return nil
}

func (t *Trouble) validateNotMonitored() error {
	if listed := len(t.NotMonitored); listed > min(t.NotMonitoredTotal, MaxBlindListed) {
		return fmt.Errorf("not_monitored: %d listed, total %d: want at most %d listed, and not more than the total", listed, t.NotMonitoredTotal, MaxBlindListed)
	}
	for _, c := range t.NotMonitored {
		if err := c.Validate(); err != nil {
			return fmt.Errorf("not_monitored: %w", err)
		}
	}
	return nil
}

func (t *Trouble) tidy() {
	t.Time, t.Began = stamp(t.Time), stamp(t.Began)
	t.Reason, t.By = CleanText(t.Reason, MaxReason), CleanText(t.By, maxShortText)
	t.Total = max(t.Total, len(t.Checks))
	t.NotMonitored = omitEmpty(t.NotMonitored)
	t.Checks = omitEmpty(slices.Clone(t.Checks))
	slices.SortFunc(t.Checks, func(a, b BlindCheck) int {
		return a.Check.Compare(b.Check)
	})
	t.Checks = t.Checks[:min(len(t.Checks), MaxBlindListed)]
	for i := range t.Checks {
		t.Checks[i].Reason = CleanText(t.Checks[i].Reason, MaxReason)
	}
}

// tidied returns a tidy copy, because others may be using t.
func (t *Trouble) tidied() *Trouble {
	c := *t
	c.V = Version
	c.tidy()
	return &c
}

func (t *Trouble) version() *int { return &t.V }
func (t *Trouble) belongsOn(subject string) bool {
	return subject == t.Subject() || subject == TroubleSubject(t.Event, t.TroubleKey)
}

// Headers returns the event's CloudEvents headers.
func (t *Trouble) Headers() map[string]string {
	return map[string]string{
		HeaderID:          t.ID,
		HeaderType:        troublePrefix + string(t.Event),
		HeaderSource:      "dmonitor/" + url.PathEscape(t.By),
		HeaderSpecVersion: cloudEventsVersion,
		HeaderTime:        t.Time.UTC().Format(time.RFC3339Nano),
		HeaderSubject:     t.TroubleKey.String(),
		HeaderContentType: contentType,

		HeaderDataContentType: contentType,
	}
}
