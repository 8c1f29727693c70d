package store

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/internal/rules/retention"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const diagnosisRecord = retention.DiagnosisRecord

// The share of diagnoses in their stream. It refuses writes when it is full, and has the notifications that wait. The server needs memory for
// each record.
const (
	maxDiagnoses   = 12_000
	diagnosesBytes = 32 << 20
)

// diagnosesAtOnce is how many records Refresh reads at the same time.
const diagnosesAtOnce = 16

// Diagnoses has what the arbiters found out after an outage's first event, and where single nodes' paths break.
type Diagnoses struct {
	bus *bus.Bus
	raw bus.Raw
}

// NewDiagnoses returns the store on a bus.
func NewDiagnoses(b *bus.Bus) Diagnoses { return Diagnoses{b, bus.RawOf(b)} }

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
	d := decodeDiagnosis(e)
	if e.Seq > 0 { // Also of one that can't be read: the next one replaces it.
		d.Check, d.Outage = c, outage
	}
	return d, e.Seq, nil
}

// decodeDiagnosis returns what is valid in a record. One that can't be read has no conclusion and no traces.
func decodeDiagnosis(e bus.Entry) cause.Diagnosis {
	d, err := decode[cause.Diagnosis](e.Data)
	if err != nil || diagnosisSubject(d.Check, d.Outage) != e.Subject {
		return cause.Diagnosis{}
	}
	if d.Where != nil && d.Where.Text == "" {
		d.Where = nil
	}
	d.Traces = slices.DeleteFunc(d.Traces, func(t events.Trace) bool { return t.Validate() != nil })
	return d
}

// Read is Get for readers. It returns nil if there is no diagnosis, and leaves out the traces of an earlier fault. While nodes don't reach
// the host, all traces stay: a node that failed before the others has traced this fault before Since.
func (s Diagnoses) Read(ctx context.Context, c events.Check, outage string) (*cause.Diagnosis, error) {
	d, seq, err := s.Get(ctx, c, outage)
	if seq == 0 {
		return nil, err
	}
	if !strings.Contains(d.Symptom, "unreached") {
		d.Traces = slices.DeleteFunc(d.Traces, func(t events.Trace) bool { return t.Time.Before(d.Since) })
	}
	return &d, nil
}

// Refresh replaces the Where of opened events by that of their stored diagnoses. An event without one keeps its own, and so do those that
// weren't read before an error. Alerts and other events have no diagnosis, and cost no reading.
func (s Diagnoses) Refresh(ctx context.Context, all []*events.Outage) error {
	group, reading := errgroup.WithContext(ctx)
	group.SetLimit(diagnosesAtOnce)
	for _, o := range all {
		if o.Event != events.Opened || o.Alert != nil {
			continue
		}
		group.Go(func() error {
			if err := reading.Err(); err != nil {
				return fmt.Errorf("read where %s breaks: %w", o.Check, err)
			}
			d, err := s.Read(reading, o.Check, o.Outage)
			if d != nil {
				o.Where = d.Where
			}
			return err
		})
	}
	return group.Wait()
}

// After calls handle for each readable diagnosis that was stored after a sequence or, if that is 0, since a time. It returns the sequence
// from which to go on, also with an error. It needs no majority.
func (s Diagnoses) After(ctx context.Context, seq uint64, since time.Time, handle func(d cause.Diagnosis, seq uint64)) (uint64, error) {
	err := s.raw.Entries(ctx, events.StreamRecords, events.RecordSubject(diagnosisRecord, "*"), seq, since, func(e bus.Entry) {
		seq = e.Seq
		if d := decodeDiagnosis(e); d.Check != (events.Check{}) {
			handle(d, e.Seq)
		}
	})
	if err != nil {
		return seq, fmt.Errorf("read where the checks break: %w", err)
	}
	return seq, nil
}

// Put replaces the diagnosis that has the sequence last, and keeps the new one for so long; with 0, until a Sweeper removes it. It
// returns bus.ErrConflict if another node was first.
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

// Prune deletes the oldest diagnoses that exceed their share of the stream. Those of open outages go last.
func (s Diagnoses) Prune(ctx context.Context) error {
	return s.prune(ctx, maxDiagnoses, diagnosesBytes)
}

func (s Diagnoses) prune(ctx context.Context, records, bytes int) error {
	last, err := s.bus.LastOutages(ctx)
	if err != nil {
		return fmt.Errorf("read which outages are open: %w", err)
	}
	isOpen := map[string]bool{}
	for c, o := range last {
		if o.Event == events.Opened {
			isOpen[diagnosisSubject(c, o.Outage.Outage)] = true
		}
	}
	type record struct {
		seq  uint64
		size int
	}
	byOpen := map[bool][]record{}
	err = s.raw.Entries(ctx, events.StreamRecords, events.RecordSubject(diagnosisRecord, "*"), 0, time.Time{}, func(e bus.Entry) {
		open := isOpen[e.Subject]
		byOpen[open], bytes = append(byOpen[open], record{e.Seq, len(e.Data)}), bytes-len(e.Data)
	})
	for all := slices.Concat(byOpen[false], byOpen[true]); err == nil && len(all) > 0 && (len(all) > records || bytes < 0); all = all[1:] {
		err = s.raw.Delete(ctx, events.StreamRecords, all[0].seq)
		bytes += all[0].size
	}
	if err != nil {
		return fmt.Errorf("delete old records of where checks broke: %w", err)
	}
	return nil
}
