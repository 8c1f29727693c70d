package store

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// diagnosesAtOnce is how many records Refresh reads at the same time.
const diagnosesAtOnce = 16

// Diagnoses has what the arbiters found out after an outage's first event, and where single nodes' paths break.
type Diagnoses struct {
	bus *bus.Bus
}

// NewDiagnoses returns the store on a bus.
func NewDiagnoses(b *bus.Bus) Diagnoses { return Diagnoses{b} }

// keptDiagnosis is a diagnosis, and the life that its writer gives it.
type keptDiagnosis struct {
	cause.Diagnosis

	life time.Duration
}

func diagnosisName(c events.Check, outage string) string {
	sum := sha256.Sum256([]byte(c.String() + "\n" + outage))
	return hex.EncodeToString(sum[:8])
}

func (s Diagnoses) record(c events.Check, outage string) Record[keptDiagnosis] {
	return diagnosisKind.at(s.bus, diagnosisName(c, outage)).about("where " + c.String() + " breaks")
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
	stored, err := s.record(c, outage).nearest(ctx)
	if stored.Seq == 0 {
		return cause.Diagnosis{}, 0, err
	}
	d := validPart(stored)
	d.Check, d.Outage = c, outage // Also of one that can't be read: the next one replaces it.
	return d, stored.Seq, err
}

// validPart returns what is valid in a record. One that is about something else than its name says has no conclusion and no traces.
func validPart(stored Stored[keptDiagnosis]) cause.Diagnosis {
	d := stored.Value.Diagnosis
	if diagnosisName(d.Check, d.Outage) != stored.Name {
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
	last, err := diagnosisKind.each(ctx, s.bus, selection{after: seq, since: since}, func(stored Stored[keptDiagnosis]) {
		if d := validPart(stored); d.Check != (events.Check{}) {
			handle(d, stored.Seq)
		}
	})
	return last.Seq, doing("read where the checks break", err)
}

// Put replaces the diagnosis that has the sequence last, and keeps the new one for so long; with 0, until a Sweeper removes it. It
// returns bus.ErrConflict if another node was first.
func (s Diagnoses) Put(ctx context.Context, d cause.Diagnosis, last uint64, keep time.Duration) error {
	return s.record(d.Check, d.Outage).Put(ctx, keptDiagnosis{d, keep}, last)
}

// Prune deletes the oldest diagnoses that exceed their share of the stream. Those of open outages go last.
func (s Diagnoses) Prune(ctx context.Context) error {
	return s.prune(ctx, mostDiagnoses, diagnosisKind.share.bytes)
}

func (s Diagnoses) prune(ctx context.Context, records, bytes int) error {
	outages, err := s.bus.OpenOutages(ctx)
	if err != nil {
		return fmt.Errorf("read which outages are open: %w", err)
	}
	isOpen := map[string]bool{}
	for c, o := range outages {
		isOpen[s.record(c, o.Outage.Outage).subject()] = true
	}
	type record struct {
		seq  uint64
		size int
	}
	byOpen := map[bool][]record{}
	err = s.bus.Entries(ctx, events.StreamRecords, diagnosisKind.subject("*"), 0, time.Time{}, func(e bus.Entry) {
		open := isOpen[e.Subject]
		byOpen[open], bytes = append(byOpen[open], record{e.Seq, len(e.Data)}), bytes-len(e.Data)
	})
	for all := slices.Concat(byOpen[false], byOpen[true]); err == nil && len(all) > 0 && (len(all) > records || bytes < 0); all = all[1:] {
		err = s.bus.Delete(ctx, events.StreamRecords, all[0].seq)
		bytes += all[0].size
	}
	if err != nil {
		return fmt.Errorf("delete old records of where checks broke: %w", err)
	}
	return nil
}
