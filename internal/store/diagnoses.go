package store

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/cause"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const diagnosisRecord events.RecordKind = "where"

// Diagnoses has what the arbiters found out after an outage's first event, and where single nodes' paths break.
type Diagnoses struct{ raw bus.Raw }

// NewDiagnoses returns the store on a bus.
func NewDiagnoses(b *bus.Bus) Diagnoses { return Diagnoses{bus.RawOf(b)} }

func diagnosisSubject(c events.Check, outage string) string {
	sum := sha256.Sum256([]byte(c.String() + "\n" + outage))
	return events.RecordSubject(diagnosisRecord, hex.EncodeToString(sum[:8]))
}

// Get returns the diagnosis of an outage, and its sequence, which is 0 if there is none. With an empty outage it returns the diagnosis of
// the last time that the check was down for too few nodes.
func (s Diagnoses) Get(ctx context.Context, c events.Check, outage string) (cause.Diagnosis, uint64, error) {
	e, err := s.raw.Newest(ctx, events.StreamRecords, diagnosisSubject(c, outage))
	if err != nil {
		return cause.Diagnosis{}, 0, fmt.Errorf("read where %s breaks: %w", c, err)
	}
	d, _ := decode[cause.Diagnosis](e.Data) // One that can't be read says nothing, and the next one replaces it.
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
