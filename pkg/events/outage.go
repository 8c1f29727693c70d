package events

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"time"
)

// MaxVotes is how many votes an outage event has at most.
const MaxVotes = 256

// Outage is one event of an outage: it was opened or closed, or ended because its check was removed. Opened and closed events contain
// the votes that prove them. A removed event has no votes and no round, because no node runs the check any more.
type Outage struct {
	V      int    `json:"v"`
	ID     string `json:"id"`     // id of this event; all arbiters use the same id for the same event
	Outage string `json:"outage"` // id of the outage, the same in all its events
	Event  Event  `json:"event"`
	Check
	Time   time.Time  `json:"time"`            // when the arbiter decided, by its clock
	Opened time.Time  `json:"opened"`          // when the outage was opened; equals Time on an opened event
	Agree  int        `json:"agree"`           // sites needed
	Able   int        `json:"able"`            // sites that could run the check at that moment
	Votes  []NodeVote `json:"votes"`           // votes in the round that decided, one per node, sorted by node
	Round  string     `json:"round"`           // id of the result that started the round; empty in a removed event
	Reason string     `json:"reason"`          // one sentence for people
	By     string     `json:"by"`              // the arbiter whose proposal was committed
	Note   string     `json:"note,omitempty"`  // the check's note
	Gap    *Gap       `json:"gap,omitempty"`   // in a closed event: when the check may have recovered unseen
	Where  *Where     `json:"where,omitempty"` // in an opened event: where the check breaks, as far as it was known then

	// Alone is set if one site has decided, because no remote prober voted any more.
	Alone bool `json:"alone,omitempty"`

	// Paused is set in a removed event if somebody has only paused the check.
	Paused bool `json:"paused,omitempty"`

	// Format is set in an opened event: the oldest format among the nodes at that moment; 0: it was stored before format 6.
	// Rules that change who is notified apply only to outages that began after the last node had them.
	Format int `json:"format,omitempty"`

	ReportedBy string `json:"reported_by,omitempty"` // of an alert: the file in inbound.d, or the person
	Alert      *Alert `json:"alert,omitempty"`       // what was reported; nil if nodes run the check
}

// Gap is a time in which no node ran the check, because dmonitor was not running on the node that decided.
type Gap struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
}

func (g *Gap) validate() error {
	if g == nil {
		return nil
	}
	if g.From.IsZero() || g.To.Before(g.From) {
		return fmt.Errorf("gap from %v to %v: want two moments, the earlier first", g.From, g.To)
	}
	return cmp.Or(validateTime("gap", g.From), validateTime("gap", g.To))
}

// OutageID returns the id of an outage: a hash of its check and the round that opened it.
func OutageID(c Check, round string) string {
	sum := sha256.Sum256([]byte(c.String() + "\n" + round))
	return hex.EncodeToString(sum[:8])
}

// EventID returns the id of an event of an outage.
func EventID(outage string, e Event) string { return outage + "-" + string(e) }

// Witnesses returns the sites whose vote is v, sorted.
func (o *Outage) Witnesses(v Vote) []string { return Sites(o.Votes, v) }

// Subject returns the subject on which an arbiter proposes the event. Once committed, it is published on OutageSubject.
func (o *Outage) Subject() string { return ProposeSubject(o.Event, o.Check) }

// Validate returns an error if a field breaks the rules. This includes the rule for an outage: an opened event needs DOWN votes from
// at least Agree sites. The arbiter decides by the same rule (services/arbiter/round), but no mistake there can open an outage
// without enough votes.
func (o *Outage) Validate() error {
	if err := o.Event.validate(); err != nil {
		return err
	}
	if err := o.Check.Validate(); err != nil {
		return err
	}
	if err := validateID("outage", o.Outage); err != nil {
		return err
	}
	if want := EventID(o.Outage, o.Event); o.ID != want {
		return fmt.Errorf("id %q: want %q", Excerpt(o.ID), want)
	}
	if o.Time.IsZero() || o.Opened.IsZero() {
		return fmt.Errorf("time or opened is missing")
	}
	if o.Agree < 1 || o.Agree > MaxAgree {
		return fmt.Errorf("agree %d: want 1 to %d", o.Agree, MaxAgree)
	}
	if o.Able < 0 {
		return fmt.Errorf("able %d: want 0 or more", o.Able)
	}
	if err := o.validateVotes(); err != nil {
		return err
	}
	if o.Round != "" {
		if err := validateID("round", o.Round); err != nil {
			return err
		}
	}
	return cmp.Or(
		validateTime("time", o.Time),
		validateTime("opened", o.Opened),
		validateText("reason", o.Reason, MaxReason),
		validateText("by", o.By, maxShortText),
		validateText("note", o.Note, MaxNote),
		o.Gap.validate(),
		validateReport(o.ReportedBy, o.Alert),
	)
}

// validateVotes returns an error unless the votes prove the event. Each node may have one vote only.
func (o *Outage) validateVotes() error {
	if len(o.Votes) > MaxVotes {
		return fmt.Errorf("votes: %d of them, at most %d are allowed", len(o.Votes), MaxVotes)
	}
	for i, v := range o.Votes {
		if err := v.validate(); err != nil {
			return err
		}
		if i > 0 && o.Votes[i-1].Node >= v.Node {
			return fmt.Errorf("votes: %s after %s: want one per node, sorted", v.Node, o.Votes[i-1].Node)
		}
	}
	down, up := len(o.Witnesses(Down)), len(o.Witnesses(Up))
	switch {
	case o.Event == Opened && down < o.Agree:
		return fmt.Errorf("opened: %d of %d needed sites voted DOWN", down, o.Agree)
	case o.Event == Closed && up < 1:
		return fmt.Errorf("closed: no site voted UP")
	case o.Event == Closed && down >= o.Agree:
		return fmt.Errorf("closed: %d sites voted DOWN, %d are enough for an outage", down, o.Agree)
	case o.Event == Removed && (len(o.Votes) > 0 || o.Round != ""):
		return fmt.Errorf("removed: want no votes and no round")
	default:
		return nil
	}
}

func (o *Outage) tidy() {
	o.Time, o.Opened = stamp(o.Time), stamp(o.Opened)
	o.Reason, o.By, o.Note = CleanText(o.Reason, MaxReason), CleanText(o.By, maxShortText), CleanText(o.Note, MaxNote)
	if o.Gap != nil {
		o.Gap = &Gap{From: stamp(o.Gap.From), To: stamp(o.Gap.To)}
	}
	o.Votes, o.Alert, o.Where = tidyVotes(o.Votes), o.Alert.Tidied(), tidyWhere(o.Where)
}

func (o *Outage) version() *int { return &o.V }
func (o *Outage) belongsOn(subject string) bool {
	return subject == o.Subject() || subject == OutageSubject(o.Event, o.Check)
}
