package store

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Check is a check that was made by the API or the page.
type Check struct {
	// Definition is what Text meant when it was written. So nodes with other defaults, or of another version, publish the same.
	Definition events.Definition `json:"definition"`
	Text       string            `json:"text"`             // its file
	Pause      *events.Pause     `json:"pause,omitempty"`  // nil: it runs
	Group      string            `json:"group,omitempty"`  // which its host joins
	Revision   string            `json:"revision"`         // another one after each change
	By         string            `json:"by"`               // who made the last change
	Changed    time.Time         `json:"changed"`          // and when
	Deleted    bool              `json:"deleted,omitzero"` // the record stays for a while, so that readers can tell whether they are behind

	// Unaudited are the changes that the audit may lack. They are stored with the check, so none is lost if the writer dies or times out.
	Unaudited []AuditEntry `json:"unaudited,omitempty"`

	seq uint64 // of its record, if it came from All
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

// allChecks matches the subjects of all records. Their names have dots.
var allChecks = checkKind.subject(">")

// RoomForChecks returns how many bytes the definitions and texts of all stored checks may have. That is little, because every node has them in
// memory, and their stream also has the notifications that wait.
func RoomForChecks() int { return checkKind.share.bytes }

// Checks has one record for each check. It is never behind, so even reading needs a majority. Case doesn't count in the name of a host.
type Checks struct {
	bus   *bus.Bus
	audit Audit

	mu     sync.Mutex
	newest bus.Entry // when all was read
	all    []Check
}

// NewChecks returns the stored checks on a bus.
func NewChecks(b *bus.Bus) *Checks { return &Checks{bus: b, audit: NewAudit(b)} }

// record returns the record of a check. Its writers say themselves what has failed, with notStored.
func (s *Checks) record(name events.Check) Record[Check] {
	r := checkKind.at(s.bus, name.Test+"."+strings.ToLower(name.Host))
	r.reading = "read the stored check " + name.String()
	return r
}

// Get returns a check. If there is none, the result doesn't exist, and has only the name.
func (s *Checks) Get(ctx context.Context, name events.Check) (Check, error) {
	c, _, err := s.record(name).Get(ctx)
	if err != nil {
		return Check{}, err
	}
	return c.named(name), nil
}

// named gives a check that doesn't exist the name under which it was looked for.
func (c Check) named(name events.Check) Check {
	if !c.Exists() {
		c.Definition.Check = name
	}
	return c
}

// All returns all records, sorted, also those of deleted checks. Callers share the list.
func (s *Checks) All(ctx context.Context) ([]Check, error) {
	fail := func(err error) ([]Check, error) { return nil, fmt.Errorf("read the stored checks: %w", err) }
	newest, err := s.bus.Newest(ctx, events.StreamRecords, allChecks)
	if err != nil {
		return fail(err)
	}
	s.mu.Lock()
	all, known := s.all, newest.Seq == s.newest.Seq && newest.Time.Equal(s.newest.Time)
	s.mu.Unlock()
	if known {
		return all, nil
	}
	entries, err := s.bus.LastOfEach(ctx, events.StreamRecords, allChecks, newest.Seq)
	if err != nil {
		return fail(err)
	}
	all = make([]Check, len(entries))
	for i, e := range entries {
		stored, _, err := checkKind.read(e)
		if err != nil {
			return fail(fmt.Errorf("%s: %w", e.Subject, err))
		}
		all[i] = stored.Value
		all[i].seq = stored.Seq
	}
	slices.SortFunc(all, func(a, b Check) int { return a.Definition.Check.Compare(b.Definition.Check) })
	s.mu.Lock()
	defer s.mu.Unlock()
	s.newest, s.all = newest, all
	return all, nil
}

// Update is Record.Update for a check. edit changes the check as Get returns it, and returns what the audit is to say, which is stored with the
// check. If that has no action, nothing is stored. Update returns the check as the last call of edit has left it, with its new revision.
func (s *Checks) Update(ctx context.Context, name events.Check, edit func(*Check) (AuditEntry, error)) (c Check, err error) {
	err = s.record(name).Update(ctx, func(old Check) (Check, bool, error) {
		c = old.named(name)
		what, err := edit(&c)
		if err != nil || what.Action == "" {
			return c, false, err
		}
		c = c.revised(what)
		return c, true, nil
	})
	if MayBeStored(err) {
		err = c.notStored(err)
	}
	return c, err
}

// revised returns the check as it is stored after a change.
func (c Check) revised(what AuditEntry) Check {
	what.Kind, what.Target = AuditCheck, c.Definition.Check.String()
	what = what.Tidied()
	c.Revision, c.By, c.Changed = strings.ToLower(rand.Text()[:12]), what.By, what.Time
	c.Unaudited = append(slices.Clone(c.Unaudited), what)
	if c.Deleted {
		c.Text, c.Pause, c.Definition = "", nil, events.Definition{Check: c.Definition.Check}
		c.Group = ""
	}
	return c
}

func (c Check) notStored(err error) error {
	return doing("store the check "+c.Definition.Check.String(), err)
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

// Restate stores another definition for the text of a check that came from All. Nobody has edited the check, so its revision stays.
func (s *Checks) Restate(ctx context.Context, c Check, d events.Definition) error {
	c.Definition = d
	return s.put(ctx, c)
}

func (s *Checks) put(ctx context.Context, c Check) error {
	return c.notStored(s.record(c.Definition.Check).Put(ctx, c, c.seq))
}
