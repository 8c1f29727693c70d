package store

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/roster"
)

// Duties is the one record with all swaps and absences.
type Duties struct {
	Record[roster.Book]

	audit Audit
}

// NewDuties returns the swaps and absences on a bus.
func NewDuties(b *bus.Bus) Duties {
	return Duties{dutyKind.at(b, "book").about("the swaps and absences"), NewAudit(b)}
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
