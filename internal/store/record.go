package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Record is the place of one record in the stream RECORDS, whether or not something is stored there. The row of its kind says how the record
// is encoded, how long it stays, and what it means if it can't be read.
type Record[T any] struct {
	bus  *bus.Bus
	kind kind[T]
	name string

	// What an error says that we were doing. If one is empty, the caller says that itself.
	reading, storing string
}

// Stored is a record as it was read.
type Stored[T any] struct {
	Name  string    // the end of its subject
	Value T         // the zero value if there is none
	Seq   uint64    // 0: there is none
	Time  time.Time // when it was stored
}

// at returns the record of this kind that has a name.
func (k kind[T]) at(b *bus.Bus, name string) Record[T] {
	return Record[T]{bus: b, kind: k, name: name}
}

// about returns the record with the words by which its errors name it.
func (r Record[T]) about(what string) Record[T] {
	r.reading = "read " + what
	r.storing = "store " + what
	return r
}

func (r Record[T]) subject() string { return r.kind.subject(r.name) }

// Newest reads the record from the stream's leader. So it is never behind, and needs a majority.
func (r Record[T]) Newest(ctx context.Context) (Stored[T], error) {
	return r.decoded(r.bus.Newest(ctx, events.StreamRecords, r.subject()))
}

// Get is Newest for a caller that wants only the value, and the sequence for Put.
func (r Record[T]) Get(ctx context.Context) (T, uint64, error) {
	s, err := r.Newest(ctx)
	return s.Value, s.Seq, err
}

// nearest reads the record from any copy of the stream. So it may be behind, and needs no majority.
func (r Record[T]) nearest(ctx context.Context) (Stored[T], error) {
	var last bus.Entry
	err := r.bus.Entries(ctx, events.StreamRecords, r.subject(), 0, time.Time{}, func(e bus.Entry) { last = e })
	return r.decoded(last, err)
}

func (r Record[T]) decoded(e bus.Entry, err error) (Stored[T], error) {
	s := Stored[T]{Name: r.name}
	if err == nil && e.Seq > 0 {
		s, _, err = r.kind.read(e)
	}
	if err != nil {
		return Stored[T]{}, doing(r.reading, err)
	}
	return s, nil
}

// Put makes one attempt to replace the record that has the sequence last; 0 means that there is none. It returns bus.ErrConflict if somebody
// else was first. After any other error the value may still have been stored.
func (r Record[T]) Put(ctx context.Context, value T, last uint64) error {
	_, err := r.swap(ctx, value, last)
	return err
}

// swap is Put, and returns the new sequence.
func (r Record[T]) swap(ctx context.Context, value T, last uint64) (seq uint64, err error) {
	data, err := r.kind.encoding.encode(value)
	if err == nil {
		seq, err = r.bus.Swap(ctx, r.subject(), data, last, r.kind.life(value))
	}
	return seq, doing(r.storing, err)
}

// putFirst makes one attempt to store the value. If there is a record already, that one stays, and it is no error.
func (r Record[T]) putFirst(ctx context.Context, value T) error {
	if err := r.Put(ctx, value, 0); !errors.Is(err, bus.ErrConflict) {
		return err
	}
	return nil
}

// overwrite makes one attempt to store the value, whatever is there. The bus can't give such a write a life, so it is only for values that stay.
func (r Record[T]) overwrite(ctx context.Context, value T) error {
	if r.kind.life(value) != 0 {
		return doing(r.storing, fmt.Errorf("a record of the kind %s expires, so it must be written with Put", r.kind.name))
	}
	data, err := r.kind.encoding.encode(value)
	if err == nil {
		err = r.bus.Store(ctx, r.subject(), data)
	}
	return doing(r.storing, err)
}

// Update passes the newest value to change, and stores the result if change says that it differs. If somebody else was first, it begins again,
// until ctx ends. So change may be called several times, and only its last call counts. An error of change is returned as it is, and nothing
// is stored. If the next reading fails, the last call doesn't count either. MayBeStored tells the errors of the write from the others.
func (r Record[T]) Update(ctx context.Context, change func(old T) (next T, differs bool, err error)) error {
	for {
		old, seq, err := r.Get(ctx)
		if err != nil {
			return err
		}
		next, differs, err := change(old)
		if err != nil || !differs {
			return err
		}
		err = r.Put(ctx, next, seq)
		if err == nil {
			return nil
		}
		if !errors.Is(err, bus.ErrConflict) {
			return writeError{err}
		}
	}
}

// writeError is the error of an Update that has tried to write.
type writeError struct{ error }

func (e writeError) Unwrap() error { return e.error }

// MayBeStored reports whether an Update has failed while it wrote. Perhaps only the stream's answer was lost, and the change counts.
func MayBeStored(err error) bool {
	_, wrote := errors.AsType[writeError](err)
	return wrote
}

// Listen calls changed whenever a node tries to replace the record. The stream may refuse that.
func (r Record[T]) Listen(changed func()) (*bus.Subscription, error) {
	return r.bus.Handle(r.subject(), func([]byte, func([]byte) error) error {
		changed()
		return nil
	})
}

// doing puts what we were doing before an error.
func doing(what string, err error) error {
	if err == nil || what == "" {
		return err
	}
	return fmt.Errorf("%s: %w", what, err)
}

// subject returns the subject of a record, or a pattern if the name is a wildcard.
func (k kind[T]) subject(name string) string { return events.RecordSubject(k.name, name) }

// nameIn returns the name of the record that has a subject.
func (k kind[T]) nameIn(subject string) string { return strings.TrimPrefix(subject, k.subject("")) }

// read decodes a message of this kind, and reports whether it belongs in a list. If it can't be decoded, the value is zero, and the kind's row
// decides the rest.
func (k kind[T]) read(e bus.Entry) (s Stored[T], listed bool, err error) {
	s = Stored[T]{Name: k.nameIn(e.Subject), Seq: e.Seq, Time: e.Time}
	value, err := k.encoding.decode(e.Data)
	switch {
	case err == nil:
		s.Value = value
		return s, true, nil
	case k.unreadable == isError:
		return s, false, err
	default:
		return s, k.unreadable == isEmpty, nil
	}
}

// selection says which records of a kind to read. The zero value selects all whose name is one token.
type selection struct {
	name  string    // only this one
	after uint64    // those after this sequence
	since time.Time // or, if after is 0, those that were stored since this time
}

// each calls handle for the selected records, the oldest first. It returns the last message that it has met, readable or not, so that the
// caller can go on from there. A record that is an error doesn't hide the others. It needs no majority.
func (k kind[T]) each(ctx context.Context, b *bus.Bus, which selection, handle func(Stored[T])) (last bus.Entry, err error) {
	var damage error
	last.Seq = which.after
	err = b.Entries(ctx, events.StreamRecords, k.subject(cmp.Or(which.name, "*")), which.after, which.since, func(e bus.Entry) {
		last = e
		s, listed, err := k.read(e)
		if err != nil {
			damage = fmt.Errorf("%s: %w", e.Subject, err)
		}
		if listed {
			handle(s)
		}
	})
	if damage != nil {
		err = errors.Join(err, damage)
	}
	return last, err
}

// values returns the values of the records that each passes on.
func (k kind[T]) values(ctx context.Context, b *bus.Bus, which selection) (all []T, err error) {
	_, err = k.each(ctx, b, which, func(s Stored[T]) { all = append(all, s.Value) })
	return all, err
}
