package store

import (
	"context"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/cause"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// After calls handle for each diagnosis that was stored after a sequence or, if that is 0, since a time. It returns the sequence from which
// to go on, also with an error. It needs no majority.
func (s Diagnoses) After(ctx context.Context, seq uint64, since time.Time, handle func(d cause.Diagnosis, stored time.Time)) (uint64, error) {
	err := s.raw.Entries(ctx, events.StreamRecords, events.RecordSubject(diagnosisRecord, "*"), seq, since, func(e bus.Entry) {
		seq = e.Seq
		if d, err := decode[cause.Diagnosis](e.Data); err == nil {
			handle(d, e.Time)
		}
	})
	if err != nil {
		return seq, fmt.Errorf("read where the checks break: %w", err)
	}
	return seq, nil
}
