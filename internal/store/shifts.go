package store

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/shifts"
)

// readingShifts is what an error says that a reader was doing.
const readingShifts = "read who was on call"

// Shifts has who was on call: a record for each rota, and the reports about months that are over.
type Shifts struct{ bus *bus.Bus }

// NewShifts returns the shifts on a bus.
func NewShifts(b *bus.Bus) Shifts { return Shifts{b} }

// shiftsName is a hash, because not each name of a rota is a token.
func shiftsName(rota string) string {
	sum := sha256.Sum256([]byte(rota))
	return hex.EncodeToString(sum[:16])
}

// Records returns the records of all rotas, also of removed ones. It needs no majority.
func (s Shifts) Records(ctx context.Context) ([]shifts.Record, error) {
	all, err := shiftsKind.values(ctx, s.bus, selection{})
	return all, doing(readingShifts, err)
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
	record := shiftsKind.at(s.bus, shiftsName(name))
	old, seq, err := record.Get(ctx)
	if err != nil {
		return err
	}
	next, changed := old.With(p, now)
	if !changed {
		return nil
	}
	return record.Put(ctx, next, seq) // Whoever was first may have had newer plans, so the caller reads them again.
}

// Month returns the final report about a month; nil if none is stored. It needs no majority.
func (s Shifts) Month(ctx context.Context, month string) (*shifts.Report, error) {
	all, err := servedKind.values(ctx, s.bus, selection{name: month})
	err = doing(readingShifts, err)
	if len(all) == 0 {
		return nil, err
	}
	return &all[0], err
}

// PutMonth stores the final report about a month for good, unless there is one.
func (s Shifts) PutMonth(ctx context.Context, r shifts.Report) error {
	return servedKind.at(s.bus, r.Month).about("who was on call in "+r.Month).putFirst(ctx, r)
}
