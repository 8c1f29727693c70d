package store

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/cause"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const diagnosisRecord events.RecordKind = "where"

// The share of diagnoses in their stream. It refuses writes when it is full, and has the notifications that wait. The server needs memory for
// each record.
const (
	maxDiagnoses   = 12_000
	diagnosesBytes = 32 << 20
)

// Diagnoses has what the arbiters found out after an outage's first event, and where single nodes' paths break.
type Diagnoses struct{ raw bus.Raw }

// NewDiagnoses returns the store on a bus.
func NewDiagnoses(b *bus.Bus) Diagnoses { return Diagnoses{bus.RawOf(b)} }

func diagnosisSubject(c events.Check, outage string) string {
	sum := sha256.Sum256([]byte(c.String() + "\n" + outage))
	return events.RecordSubject(diagnosisRecord, hex.EncodeToString(sum[:8]))
}

// Get returns the diagnosis of an outage, and its sequence, which is 0 if there is none. It reads the nearest copy, so it works for operators
// and without a majority, and may be a moment behind.
//
// If there is a record, show its Where, even if that is nil: later evidence may have refuted the Where of the opened event. If there is none,
// or Get fails, show the event's.
//
// With an empty outage it returns the diagnosis of the last time that the check was down for too few nodes. That record outlives the failure
// by up to an hour, so show it only while a node's latest result is DOWN and the check has no outage.
func (s Diagnoses) Get(ctx context.Context, c events.Check, outage string) (cause.Diagnosis, uint64, error) {
	var e bus.Entry
	if err := s.raw.Entries(ctx, events.StreamRecords, diagnosisSubject(c, outage), 0, time.Time{}, func(m bus.Entry) { e = m }); err != nil {
		return cause.Diagnosis{}, 0, fmt.Errorf("read where %s breaks: %w", c, err)
	}
	d, _ := decode[cause.Diagnosis](e.Data)
	if e.Seq > 0 && (d.Check != c || d.Outage != outage) { // One that can't be read says nothing, and the next one replaces it.
		d = cause.Diagnosis{Check: c, Outage: outage}
	}
	if d.Where != nil && d.Where.Text == "" {
		d.Where = nil
	}
	d.Traces = slices.DeleteFunc(d.Traces, func(t events.Trace) bool { return t.Validate() != nil })
	return d, e.Seq, nil
}

// Put replaces the diagnosis that has the sequence last, and keeps the new one for so long. It returns bus.ErrConflict if another node was
// first.
func (s Diagnoses) Put(ctx context.Context, d cause.Diagnosis, last uint64, keep time.Duration) error {
	data, err := json.Marshal(d)
	if err == nil {
		err = s.raw.Append(ctx, diagnosisSubject(d.Check, d.Outage), data, last, keep)
	}
	if err != nil {
		return fmt.Errorf("store where %s breaks: %w", d.Check, err)
	}
	return nil
}

// Prune deletes the oldest diagnoses that exceed their share of the stream.
func (s Diagnoses) Prune(ctx context.Context) error {
	return s.prune(ctx, maxDiagnoses, diagnosesBytes)
}

func (s Diagnoses) prune(ctx context.Context, records, bytes int) error {
	var seqs []uint64
	var sizes []int
	err := s.raw.Entries(ctx, events.StreamRecords, events.RecordSubject(diagnosisRecord, "*"), 0, time.Time{}, func(e bus.Entry) {
		seqs, sizes, bytes = append(seqs, e.Seq), append(sizes, len(e.Data)), bytes-len(e.Data)
	})
	for i := 0; err == nil && i < len(seqs) && (len(seqs)-i > records || bytes < 0); i++ {
		err = s.raw.Delete(ctx, events.StreamRecords, seqs[i])
		bytes += sizes[i]
	}
	if err != nil {
		return fmt.Errorf("delete old records of where checks broke: %w", err)
	}
	return nil
}
