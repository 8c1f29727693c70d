package store

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/shifts"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	shiftsRecord events.RecordKind = "shifts" // a shifts.Record, packed
	servedRecord events.RecordKind = "served" // the final shifts.Report about a month, packed
	mostShifts                     = 64 << 20 // bytes of either, unpacked
)

// Shifts has who was on call: a record for each rota, and the reports about months that are over.
type Shifts struct{ raw bus.Raw }

// NewShifts returns the shifts on a bus.
func NewShifts(b *bus.Bus) Shifts { return Shifts{bus.RawOf(b)} }

// shiftsSubject has a hash, because not each name of a rota is a token.
func shiftsSubject(rota string) string {
	sum := sha256.Sum256([]byte(rota))
	return events.RecordSubject(shiftsRecord, hex.EncodeToString(sum[:16]))
}

// Records returns the records of all rotas, also of removed ones. It needs no majority.
func (s Shifts) Records(ctx context.Context) ([]shifts.Record, error) {
	return readPacked[shifts.Record](ctx, s.raw, events.RecordSubject(shiftsRecord, "*"))
}

// Follow makes the records say that these plans are in force from now on, and that other rotas were removed. It writes only those that
// change, and needs a majority. Several nodes may do that at once; after bus.ErrConflict call it again.
func (s Shifts) Follow(ctx context.Context, plans map[string]shifts.Plan, now time.Time) error {
	known, err := s.Records(ctx)
	all := map[string]shifts.Plan{}
	for _, r := range known {
		all[strings.ToLower(r.Name)] = shifts.Plan{}
	}
	maps.Copy(all, plans)
	for name, p := range all {
		if failed := s.follow(ctx, name, p, now); failed != nil {
			err = errors.Join(err, fmt.Errorf("record the rota %s: %w", name, failed))
		}
	}
	return err
}

func (s Shifts) follow(ctx context.Context, name string, p shifts.Plan, now time.Time) error {
	var r shifts.Record
	e, err := s.raw.Newest(ctx, events.StreamRecords, shiftsSubject(name))
	if err == nil && e.Seq > 0 {
		r, err = unpackShifts[shifts.Record](e.Data)
	}
	if err != nil {
		return err
	}
	next, changed := r.With(p, now)
	if !changed {
		return nil
	}
	var life time.Duration
	if p.Removed() {
		life = shifts.Kept
	}
	return s.raw.Append(ctx, shiftsSubject(name), packShifts(next), e.Seq, life)
}

// Month returns the final report about a month; nil if none is stored. It needs no majority.
func (s Shifts) Month(ctx context.Context, month string) (*shifts.Report, error) {
	all, err := readPacked[shifts.Report](ctx, s.raw, events.RecordSubject(servedRecord, month))
	if len(all) == 0 {
		return nil, err
	}
	return &all[0], err
}

// PutMonth stores the final report about a month for good, unless there is one.
func (s Shifts) PutMonth(ctx context.Context, r shifts.Report) error {
	if err := s.raw.Append(ctx, events.RecordSubject(servedRecord, r.Month), packShifts(r), 0, 0); err != nil && !errors.Is(err, bus.ErrConflict) {
		return fmt.Errorf("store who was on call in %s: %w", r.Month, err)
	}
	return nil
}

type aboutShifts interface {
	shifts.Record | shifts.Report | Pruned
}

func readPacked[T aboutShifts](ctx context.Context, raw bus.Raw, pattern string) (all []T, err error) {
	var broken error
	err = raw.Entries(ctx, events.StreamRecords, pattern, 0, time.Time{}, func(e bus.Entry) {
		if v, err := unpackShifts[T](e.Data); err != nil {
			broken = fmt.Errorf("%s: %w", e.Subject, err)
		} else {
			all = append(all, v)
		}
	})
	if err = errors.Join(err, broken); err != nil {
		err = fmt.Errorf("read who was on call: %w", err)
	}
	return all, err
}

func packShifts[T aboutShifts](v T) []byte {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_ = json.NewEncoder(w).Encode(v) // Its times were valid in JSON before, and writing to memory never fails.
	_ = w.Close()
	return packed.Bytes()
}

func unpackShifts[T aboutShifts](data []byte) (v T, err error) {
	in, err := gzip.NewReader(bytes.NewReader(data))
	if err == nil {
		err = json.NewDecoder(io.LimitReader(in, mostShifts)).Decode(&v)
	}
	return v, err
}
