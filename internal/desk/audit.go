package desk

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/store"
)

// retryAfter is the pause between two attempts to write an entry.
const retryAfter = 300 * time.Millisecond

// Audit writes the entry for a change. It tries until ctx ends. If it fails and a Trail has the change, an Auditor writes the entry later.
func Audit(ctx context.Context, b *bus.Bus, e store.AuditEntry) error {
	e = e.Tidied() // Every attempt has the same id.
	for {
		err := store.NewAudit(b).Record(ctx, e)
		if err == nil {
			return nil
		}
		if !sleep.For(ctx, retryAfter) {
			return err
		}
	}
}

// SummaryPrefix begins the id of an entry that stands for several changes.
const SummaryPrefix = "summary-"

// Change is something that a person did, as its record tells it.
type Change struct {
	// Entry has the id that the desk gives it, too. That id has a hyphen, which random ids lack.
	Entry store.AuditEntry

	// Finish is called only if the audit lacks the entry. It adds to the entry what takes further reading, and reports whether the change
	// has come about. It may be nil.
	Finish func(context.Context, *store.AuditEntry) (happened bool, err error)

	// Resembles reports whether an entry of the same kind and time, but with a random id, says the same. Older releases write those.
	Resembles func(store.AuditEntry) bool

	// SummedUpIn reports whether an entry of the same kind, whose id has the SummaryPrefix, stands for this change too. It may be nil.
	SummedUpIn func(store.AuditEntry) bool

	stored time.Time // when its record was stored last
}

// A Trail passes on the changes in the records that were stored since its last call. Its first call begins with those stored since a time.
type Trail func(ctx context.Context, since time.Time, found func(Change)) error

// TrailOf returns the trail of one kind of record. changesIn returns all changes that a record tells of, also the earlier ones.
func TrailOf[T any](records *store.RecordNews[T], changesIn func(T) []Change) Trail {
	return func(ctx context.Context, since time.Time, found func(Change)) error {
		return records.Read(ctx, since, func(record store.Stored[T]) {
			for _, c := range changesIn(record.Value) {
				c.stored = record.Time
				found(c)
			}
		})
	}
}
