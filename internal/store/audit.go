package store

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// AuditKind is what an entry of the audit is about.
type AuditKind string

// The kinds. Newer versions may add some.
const (
	AuditLogin    AuditKind = "login"    // target: the person
	AuditSilence  AuditKind = "silence"  // target: the pattern
	AuditAck      AuditKind = "ack"      // target: the check
	AuditCheck    AuditKind = "check"    // target: the check; empty for a summary of many
	AuditPerson   AuditKind = "person"   // target: the file in people.d, or login.yaml
	AuditIncident AuditKind = "incident" // target: the status page
	AuditAlert    AuditKind = "alert"    // target: the alert that a person has raised or closed, or the pattern of several
	AuditOnCall   AuditKind = "oncall"   // target: rota/NAME of a swap, or person/NAME of an absence

	AuditRecipient AuditKind = "recipient" // target: the file in alert.d
	AuditRota      AuditKind = "rota"      // target: the file in oncall.d
	AuditPage      AuditKind = "page"      // target: the folder in status.d
	AuditSecret    AuditKind = "secret"    // target: the file in secrets.d
	AuditCluster   AuditKind = "cluster"   // target: cluster.yaml
	AuditSender    AuditKind = "sender"    // target: the file in inbound.d
	AuditSource    AuditKind = "source"    // target: the source that somebody has applied or dropped
)

// AuditAsFile is the detail of an entry with AsFile.
const AuditAsFile = "as a file"

// AuditKinds lists every kind.
var AuditKinds = []AuditKind{
	AuditLogin, AuditSilence, AuditAck, AuditCheck, AuditPerson, AuditIncident, AuditRecipient, AuditRota, AuditPage, AuditSecret, AuditCluster,
	AuditSender, AuditSource, AuditOnCall, AuditAlert,
}

// AuditEntry is one thing that somebody did. "By Action Target: Detail" reads as a sentence.
type AuditEntry struct {
	ID     string    `json:"id"`
	Time   time.Time `json:"time"`
	Kind   AuditKind `json:"kind"`
	By     string    `json:"by,omitempty"` // a person, or the recipient of a notification; empty: somebody edited a file on Node, or in Source
	Action string    `json:"action"`       // a verb in the past tense: added, changed, removed, paused, silenced, logged in
	Target string    `json:"target,omitempty"`
	Detail string    `json:"detail,omitempty"` // never a secret
	Node   string    `json:"node,omitempty"`   // where it was done, if that is known
	Source string    `json:"source,omitempty"` // instead of Node: the applied or old source that has the file

	// AsFile says that dmonitor has changed a file for the person. The entry for the edited file is then left out.
	AsFile bool `json:"as_file,omitempty"`
}

// Who returns who did it, for people.
func (e AuditEntry) Who() string {
	switch {
	case e.Source == "":
		return cmp.Or(e.By, "file on "+e.Node)
	case e.By == "":
		return "source " + e.Source
	}
	return e.By + " (source " + e.Source + ")"
}

// What returns what was done, for people.
func (e AuditEntry) What() string {
	text := e.Action
	if e.Target != "" && e.Kind != AuditLogin {
		text += " " + e.Target
	}
	if e.Detail != "" {
		text += ": " + e.Detail
	}
	return text
}

// mostDetail is the longest text in an entry, in bytes.
const mostDetail = 2 << 10

// Tidied returns the entry with an id, and with texts that are safe to print.
func (e AuditEntry) Tidied() AuditEntry {
	for _, text := range []*string{&e.ID, (*string)(&e.Kind), &e.By, &e.Action, &e.Target, &e.Detail, &e.Node, &e.Source} {
		*text = strings.Join(strings.Fields(events.CleanText(*text, mostDetail)), " ")
	}
	if e.ID == "" {
		e.ID = strings.ToLower(rand.Text())
	}
	e.Time = e.Time.UTC().Truncate(time.Millisecond)
	return e
}

// auditMessage is a message in the stream.
type auditMessage struct {
	Entries []AuditEntry `json:"entries"`
	// Only of edited files: fingerprints of the whole configuration afterwards, and of each entry's target.
	State string   `json:"state,omitempty"`
	Cut   bool     `json:"cut,omitempty"` // there were more edits than entries
	Sums  []string `json:"sums,omitempty"`

	Quiet map[string]string `json:"quiet,omitempty"` // fingerprints of targets without an entry
}

// Audit is who changed what, for a year.
type Audit struct {
	bus *bus.Bus
}

// NewAudit returns the audit on a bus.
func NewAudit(b *bus.Bus) Audit { return Audit{b} }

// Record makes one attempt to store an entry. An entry that is stored twice with one id is listed once. Without a time, it is from now.
func (a Audit) Record(ctx context.Context, e AuditEntry) error {
	if e.Time.IsZero() {
		e.Time = time.Now()
	}
	data, err := json.Marshal(auditMessage{Entries: []AuditEntry{e.Tidied()}})
	if err == nil {
		err = a.bus.Store(ctx, events.SubjectAuditActions, data)
	}
	if err != nil {
		return fmt.Errorf("write to the audit: %w", err)
	}
	return nil
}

// AuditFilter selects entries. A zero field selects all.
type AuditFilter struct {
	Since, Until time.Time
	By           string
	Kind         AuditKind
	Pattern      string        // see events.ValidatePattern: checks and alerts that it matches, and patterns that cover it
	Groups       events.Groups // for patterns with a group; nil: List reads them
}

// Validate returns an error for a filter that a person has got wrong.
func (f AuditFilter) Validate() error {
	if f.Kind != "" && !slices.Contains(AuditKinds, f.Kind) {
		return fmt.Errorf("kind %q: want one of %v", events.Excerpt(string(f.Kind)), AuditKinds)
	}
	if f.Pattern == "" {
		return nil
	}
	return events.ValidatePattern(f.Pattern)
}

func (f AuditFilter) selects(e AuditEntry) bool {
	if e.Time.Before(f.Since) || !f.Until.IsZero() && e.Time.After(f.Until) || f.By != "" && !strings.EqualFold(f.By, e.By) || f.Kind != "" && f.Kind != e.Kind {
		return false
	}
	if f.Pattern == "" {
		return true
	}
	host, test, _ := strings.Cut(e.Target, "/")
	switch e.Kind {
	case AuditCheck, AuditAck:
		return e.Target != "" && f.Groups.Match(f.Pattern, events.Check{Host: host, Test: test})
	case AuditSilence, AuditAlert: // Two patterns: one must match the other, in the host and in the test.
		wantHost, wantTest, _ := strings.Cut(f.Pattern, "/")
		either := func(a, b string) bool {
			return a == "" || b == "" || a == b || f.Groups.Match(a, events.Check{Host: b}) || f.Groups.Match(b, events.Check{Host: a})
		}
		return either(host, wantHost) && either(test, wantTest)
	default:
		return false
	}
}

// List returns the entries that a filter selects, the newest first. It needs no majority. Silences and acknowledgements come from their
// own log, so none is missing, whoever made it and on whichever node.
func (a Audit) List(ctx context.Context, f AuditFilter) ([]AuditEntry, error) {
	if f.Pattern != "" && f.Groups == nil {
		contributions, err := a.bus.Contributions(ctx)
		if err != nil {
			return nil, err
		}
		f.Groups = events.Merge(contributions).Groups
	}
	all, seen := []AuditEntry{}, map[string]bool{}
	keep := func(e AuditEntry) {
		if e = e.Tidied(); f.selects(e) && !seen[e.ID] {
			all, seen[e.ID] = append(all, e), true
		}
	}
	since := f.Since
	if !since.IsZero() {
		since = since.Add(-time.Minute) // clocks differ
	}
	err := a.recorded(ctx, since, keep)
	if err == nil && (f.Kind == "" || f.Kind == AuditSilence) {
		err = a.silences(ctx, keep)
	}
	if err == nil && (f.Kind == "" || f.Kind == AuditAck) {
		err = a.acknowledgements(ctx, since, keep)
	}
	if err != nil {
		return nil, fmt.Errorf("read the audit: %w", err)
	}
	slices.Reverse(all)
	slices.SortStableFunc(all, func(a, b AuditEntry) int { return b.Time.Compare(a.Time) })
	return all, nil
}

// recorded passes on the entries in the audit's own stream.
func (a Audit) recorded(ctx context.Context, since time.Time, keep func(AuditEntry)) error {
	named := map[string]time.Time{}
	return a.bus.Entries(ctx, events.StreamAudit, events.AllAudit, 0, since, func(m bus.Entry) {
		var message auditMessage
		if json.Unmarshal(m.Data, &message) != nil {
			return
		}
		for _, e := range message.Entries {
			what := e.Action + " " + e.Target
			if at, ok := named[what]; ok && e.By == "" && e.Time.Sub(at).Abs() < time.Minute {
				delete(named, what)
				continue
			}
			if e.AsFile || saysAsFile(e.Detail) {
				named[what] = e.Time
			}
			keep(e)
		}
	})
}
