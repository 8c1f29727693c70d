package store

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Check is a check that was made by the API or the page.
type Check struct {
	// Definition is what Text meant when it was written. So nodes with other defaults, or of another version, publish the same.
	Definition events.Definition `json:"definition"`
	Text       string            `json:"text"`             // its file
	Pause      *events.Pause     `json:"pause,omitempty"`  // nil: it runs
	Revision   string            `json:"revision"`         // another one after each change
	By         string            `json:"by"`               // who made the last change
	Changed    time.Time         `json:"changed"`          // and when
	Deleted    bool              `json:"deleted,omitzero"` // the record stays for a while, so that readers can tell whether they are behind

	// Unaudited are the changes that the audit may lack. They are stored with the check, so none is lost if the writer dies or times out.
	Unaudited []AuditEntry `json:"unaudited,omitempty"`

	seq uint64
}

// Validate returns an error if a field breaks the rules.
func (c *Check) Validate() error {
	if c.Deleted {
		return c.Definition.Check.Validate()
	}
	return c.Definition.Validate()
}

// Exists reports whether the check is stored.
func (c *Check) Exists() bool { return c.Revision != "" && !c.Deleted }

// keepDeleted is how long the record of a deleted check stays.
const keepDeleted = 24 * time.Hour

// checkRecord is the kind of these records. Only nodes read them, so they are no part of the contract in package events.
const checkRecord events.RecordKind = "check"

// allChecks matches the subjects of all records.
var allChecks = events.RecordSubject(checkRecord, ">")

func checkSubject(c events.Check) string {
	return events.RecordSubject(checkRecord, c.Test+"."+strings.ToLower(c.Host))
}

// Checks has one record for each check. It is never behind, so even reading needs a majority. Case doesn't count in the name of a host.
type Checks struct {
	raw   bus.Raw
	audit Audit

	mu     sync.Mutex
	newest bus.Entry // when all was read
	all    []Check
}

// NewChecks returns the stored checks on a bus.
func NewChecks(b *bus.Bus) *Checks { return &Checks{raw: bus.RawOf(b), audit: NewAudit(b)} }

// Get returns a check. If there is none, the result doesn't exist, and can be passed to Change.
func (s *Checks) Get(ctx context.Context, name events.Check) (c Check, err error) {
	e, err := s.raw.Newest(ctx, events.StreamRecords, checkSubject(name))
	if err == nil && e.Seq > 0 {
		c, err = decode[Check](e.Data)
	}
	if err != nil {
		return Check{}, fmt.Errorf("read the stored check %s: %w", name, err)
	}
	c.seq = e.Seq
	if !c.Exists() {
		c.Definition.Check = name
	}
	return c, nil
}

// All returns all records, sorted, also those of deleted checks. Callers share the list. One that can't be read is an error: without it,
// its check would seem to be deleted.
func (s *Checks) All(ctx context.Context) ([]Check, error) {
	fail := func(err error) ([]Check, error) { return nil, fmt.Errorf("read the stored checks: %w", err) }
	newest, err := s.raw.Newest(ctx, events.StreamRecords, allChecks)
	if err != nil {
		return fail(err)
	}
	s.mu.Lock()
	all, known := s.all, newest.Seq == s.newest.Seq && newest.Time.Equal(s.newest.Time)
	s.mu.Unlock()
	if known {
		return all, nil
	}
	entries, err := s.raw.LastOfEach(ctx, events.StreamRecords, allChecks, newest.Seq)
	if err != nil {
		return fail(err)
	}
	all = make([]Check, len(entries))
	for i, e := range entries {
		if all[i], err = decode[Check](e.Data); err != nil {
			return fail(fmt.Errorf("%s: %w", e.Subject, err))
		}
		all[i].seq = e.Seq
	}
	slices.SortFunc(all, func(a, b Check) int { return a.Definition.Check.Compare(b.Definition.Check) })
	s.mu.Lock()
	defer s.mu.Unlock()
	s.newest, s.all = newest, all
	return all, nil
}

// Change stores c, which came from Get or All and was changed since, together with what the audit is to say. It returns bus.ErrConflict if
// somebody else was first. After any other error the change may still have been stored.
func (s *Checks) Change(ctx context.Context, c Check, what AuditEntry) (Check, error) {
	what.Kind, what.Target = AuditCheck, c.Definition.Check.String()
	what = what.Tidied()
	c.Revision, c.By, c.Changed = strings.ToLower(rand.Text()[:12]), what.By, what.Time
	c.Unaudited = append(slices.Clone(c.Unaudited), what)
	if c.Deleted {
		c.Text, c.Pause, c.Definition = "", nil, events.Definition{Run: events.Run{Check: c.Definition.Check}}
	}
	return c, s.put(ctx, c)
}

// Audit moves the changes of a check that came from All to the audit. Several nodes may do that at once.
func (s *Checks) Audit(ctx context.Context, c Check) error {
	if len(c.Unaudited) == 0 {
		return nil
	}
	for _, e := range c.Unaudited {
		if err := s.audit.Record(ctx, e); err != nil {
			return err
		}
	}
	c.Unaudited = nil
	if err := s.put(ctx, c); !errors.Is(err, bus.ErrConflict) {
		return err
	}
	return nil // Whoever was first has done the same, or has kept the entries.
}

func (s *Checks) put(ctx context.Context, c Check) error {
	var life time.Duration
	if c.Deleted && len(c.Unaudited) == 0 {
		life = keepDeleted
	}
	data, err := json.Marshal(c)
	if err = cmp.Or(err, c.Validate()); err == nil {
		err = s.raw.Append(ctx, checkSubject(c.Definition.Check), data, c.seq, life)
	}
	if err != nil {
		return fmt.Errorf("store the check %s: %w", c.Definition.Check, err)
	}
	return nil
}
