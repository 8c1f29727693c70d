package store

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/roster"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// dutySubject has the one record with all swaps and absences. So each change is decided with all earlier ones in view.
var dutySubject = events.RecordSubject("duty", "book")

// Duties has the swaps and absences. It is never behind, so even reading needs a majority.
type Duties struct {
	raw   bus.Raw
	audit Audit
}

// NewDuties returns the swaps and absences on a bus.
func NewDuties(b *bus.Bus) Duties { return Duties{bus.RawOf(b), NewAudit(b)} }

// Get returns the book, and its sequence for Put.
func (s Duties) Get(ctx context.Context) (b roster.Book, seq uint64, err error) {
	e, err := s.raw.Newest(ctx, events.StreamRecords, dutySubject)
	if err == nil && e.Seq > 0 {
		b, err = decode[roster.Book](e.Data)
	}
	if err != nil {
		return roster.Book{}, 0, fmt.Errorf("read the swaps and absences: %w", err)
	}
	return b, e.Seq, nil
}

// Put replaces the book that has a sequence. It returns bus.ErrConflict if somebody else was first. After any other error the book may still
// have been stored.
func (s Duties) Put(ctx context.Context, b roster.Book, seq uint64) error {
	data, err := json.Marshal(b)
	if err = cmp.Or(err, b.Validate()); err == nil {
		err = s.raw.Append(ctx, dutySubject, data, seq, 0)
	}
	if err != nil {
		return fmt.Errorf("store the swaps and absences: %w", err)
	}
	return nil
}

// Tidy copies the changes in a book that came from Get to the audit, and removes what is no longer needed. Several nodes may do that at once.
func (s Duties) Tidy(ctx context.Context, b roster.Book, seq uint64, now time.Time) error {
	next, audited := b.Pruned(now), false
	for i, c := range next.Changes {
		if c.Audited {
			continue
		}
		if err := s.audit.Record(ctx, auditOf(c)); err != nil {
			return err
		}
		next.Changes[i].Audited, audited = true, true
	}
	if !audited && len(next.Changes) == len(b.Changes) && slices.Equal(next.Swaps, b.Swaps) && slices.Equal(next.Absences, b.Absences) {
		return nil
	}
	if err := s.Put(ctx, next, seq); !errors.Is(err, bus.ErrConflict) {
		return err
	}
	return nil // Whoever was first has done the same, or has kept the changes.
}

func auditOf(c roster.Change) AuditEntry {
	action := map[bool]string{false: "made", true: "undid"}[c.Undoes != ""] + map[roster.Kind]string{roster.Take: " a swap in", roster.Away: " an absence of"}[c.Of]
	if c.Of == roster.Away && c.Undoes == "" {
		action = "set an absence of"
	}
	return AuditEntry{
		ID: "oncall-" + c.ID, Time: c.Time, Kind: AuditOnCall, By: c.By, Node: c.Node, Action: action, Target: c.Target,
		Detail: c.Summary + ", id " + cmp.Or(c.Undoes, c.ID),
	}
}
