package events

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"time"
)

// FindingKind is a kind of Finding. Newer versions may add kinds.
type FindingKind string

// The kinds.
const (
	FindingWarning FindingKind = "warning" // the latest results of two sites are warnings
	FindingPartial FindingKind = "partial" // a partial outage: too few sites report DOWN, and others report UP, for a long time
	FindingFlaky   FindingKind = "flaky"   // a warning that the check fails again and again; its one vote is a recent failure
)

// FindingKinds lists every kind.
var FindingKinds = []FindingKind{FindingWarning, FindingPartial, FindingFlaky}

// MaxFindingTexts is how many texts a finding remembers. Further ones are no news.
const MaxFindingTexts = 4

// Finding is something about a check that is no outage, but that people should know: nobody is woken by it. There is one record for each
// check and kind.
type Finding struct {
	V    int         `json:"v"`
	Kind FindingKind `json:"kind"`
	Check
	Since  time.Time  `json:"since"`
	Noted  time.Time  `json:"noted"`           // when it was last news: when it was found, or reported for another reason
	Ended  time.Time  `json:"ended,omitzero"`  // it is over, unless it comes back within a day
	Output string     `json:"output"`          // of a node that reports it, when it was noted
	Texts  []string   `json:"texts,omitempty"` // the reasons so far, without what changes at each check run
	Votes  []NodeVote `json:"votes"`           // the latest result of each node when it was noted
	By     string     `json:"by"`

	ReportedBy string `json:"reported_by,omitempty"` // of an alert: the file in inbound.d, or the person
	Alert      *Alert `json:"alert,omitempty"`       // what was reported; nil if nodes run the check
}

// FindingName returns the name of the record about a check.
func FindingName(k FindingKind, c Check) string {
	sum := sha256.Sum256([]byte(string(k) + "\n" + c.String()))
	return hex.EncodeToString(sum[:16])
}

// ID returns a short name that all findings of this kind and check have.
func (f *Finding) ID() string { return FindingName(f.Kind, f.Check)[:16] }

// Subject returns the subject under which the record is stored.
func (f *Finding) Subject() string { return RecordSubject(RecordFinding, FindingName(f.Kind, f.Check)) }

// Validate returns an error if a field breaks the rules.
func (f *Finding) Validate() error {
	if err := cmp.Or(validateWord("kind of finding", string(f.Kind), MaxTestLen, true), f.Check.Validate()); err != nil {
		return err
	}
	if f.Since.IsZero() || f.Noted.IsZero() {
		return fmt.Errorf("since or noted is missing")
	}
	if len(f.Texts) > MaxFindingTexts || len(f.Votes) > MaxVotes {
		return fmt.Errorf("%d texts and %d votes: at most %d and %d are allowed", len(f.Texts), len(f.Votes), MaxFindingTexts, MaxVotes)
	}
	for _, t := range f.Texts {
		if err := validateText("text", t, MaxReason); err != nil {
			return err
		}
	}
	for i := range f.Votes {
		if err := f.Votes[i].validate(); err != nil {
			return err
		}
	}
	return cmp.Or(
		validateTime("since", f.Since), validateTime("noted", f.Noted), validateTime("ended", f.Ended),
		validateText("output", f.Output, MaxVoteOutput), validateText("by", f.By, maxShortText), validateReport(f.ReportedBy, f.Alert),
	)
}

func (f *Finding) tidy() {
	f.Since, f.Noted, f.Ended = stamp(f.Since), stamp(f.Noted), stamp(f.Ended)
	f.Output, f.By = CleanText(f.Output, MaxVoteOutput), CleanText(f.By, maxShortText)
	f.Texts = omitEmpty(slices.Clone(f.Texts[:min(len(f.Texts), MaxFindingTexts)]))
	for i, t := range f.Texts {
		f.Texts[i] = CleanText(t, MaxReason)
	}
	f.Votes, f.Alert = tidyVotes(f.Votes), f.Alert.Tidied()
}

func (f *Finding) version() *int                 { return &f.V }
func (f *Finding) belongsOn(subject string) bool { return subject == f.Subject() }

// Digest says up to when a recipient was notified of findings. There is one record for each recipient.
type Digest struct {
	V         int       `json:"v"`
	Recipient string    `json:"recipient"`
	From      time.Time `json:"from,omitzero"` // the last bulletin has what was noted after this; zero: everything
	Until     time.Time `json:"until"`         // up to this

	Written    time.Time `json:"written,omitzero"`     // when the last bulletin was decided; zero: at Until
	Suppressed []string  `json:"suppressed,omitempty"` // findings (Finding.ID) that were noted up to Until, and that no bulletin has had yet
	Late       []string  `json:"late,omitempty"`       // findings that the last bulletin has because they are no longer suppressed

	Incidents []WarningIncident `json:"incidents,omitempty"` // of an incident manager: those that it may have open
}

// Limits of a Digest, so that it fits into a message.
const (
	MaxSuppressed       = 20_000
	MaxWarningIncidents = 2000
)

// WarningIncident is an incident that a bulletin opens at an incident manager.
type WarningIncident struct {
	Key      string    `json:"key"`                // of the incident, and of the bulletin that opens it
	Findings []string  `json:"findings,omitempty"` // it lasts as long as one of them (Finding.ID) does
	Sent     bool      `json:"sent,omitempty"`     // the bulletin that opens it was delivered
	Ended    time.Time `json:"ended,omitzero"`     // when its end was decided
}

// DigestName returns the name of a recipient's record.
func DigestName(recipient string) string { return BulletinNoticeID("digest", recipient) }

// Subject returns the subject under which the record is stored.
func (d *Digest) Subject() string { return RecordSubject(RecordDigest, DigestName(d.Recipient)) }

// Validate returns an error if a field breaks the rules.
func (d *Digest) Validate() error {
	if d.Until.IsZero() || d.Until.Before(d.From) {
		return fmt.Errorf("until is missing, or before from")
	}
	if max(len(d.Suppressed), len(d.Late)) > MaxSuppressed || len(d.Incidents) > MaxWarningIncidents {
		return fmt.Errorf("too many findings or incidents: at most %d and %d are allowed", MaxSuppressed, MaxWarningIncidents)
	}
	for _, in := range d.Incidents {
		if err := cmp.Or(validateID("incident", in.Key), validateTime("ended", in.Ended)); err != nil {
			return err
		}
	}
	return cmp.Or(
		validateStoredRecipient(d.Recipient), validateTime("from", d.From), validateTime("until", d.Until), validateTime("written", d.Written),
	)
}

func (d *Digest) tidy() {
	d.From, d.Until, d.Written = stamp(d.From), stamp(d.Until), stamp(d.Written)
	d.Suppressed, d.Late, d.Incidents = omitEmpty(d.Suppressed), omitEmpty(d.Late), omitEmpty(slices.Clone(d.Incidents))
	for i := range d.Incidents {
		in := &d.Incidents[i]
		in.Findings, in.Ended = omitEmpty(in.Findings), stamp(in.Ended)
	}
}

func (d *Digest) version() *int                 { return &d.V }
func (d *Digest) belongsOn(subject string) bool { return subject == d.Subject() }
