package store

import (
	"context"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/moment"
	"github.com/dmonitor/dmonitor/internal/view/cause"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	fewDiagnoses = 4         // so many are read one by one; more in one pass over all of their time
	clocksApart  = time.Hour // how far the clock of the stream may be behind that of an arbiter
)

// Read is Get for readers. It returns nil if there is no diagnosis.
func (s Diagnoses) Read(ctx context.Context, c events.Check, outage string) (*cause.Diagnosis, error) {
	d, seq, err := s.Get(ctx, c, outage)
	if seq == 0 {
		return nil, err
	}
	return &d, err
}

// Refresh replaces the Where of opened events by that of their stored diagnoses, as Read would find them. An event without one keeps its
// own, also after an error. Alerts and other events have no diagnosis, and cost no reading.
func (s Diagnoses) Refresh(ctx context.Context, all []*events.Outage) error {
	wanted, since := map[string][]*events.Outage{}, time.Now()
	var patterns []string
	for _, o := range all {
		if o.Event != events.Opened || o.Alert != nil {
			continue
		}
		subject := diagnosisSubject(o.Check, o.Outage)
		if wanted[subject] == nil {
			patterns = append(patterns, subject)
		}
		wanted[subject], since = append(wanted[subject], o), moment.Earlier(since, o.Opened)
	}
	if since = since.Add(-clocksApart); len(patterns) > fewDiagnoses {
		patterns = []string{events.RecordSubject(diagnosisRecord, "*")}
	}
	for _, pattern := range patterns {
		err := s.raw.Entries(ctx, events.StreamRecords, pattern, 0, since, func(e bus.Entry) {
			for _, o := range wanted[e.Subject] {
				if d, err := decode[cause.Diagnosis](e.Data); err == nil {
					o.Where = d.Where
				}
			}
		})
		if err != nil {
			return fmt.Errorf("read where the checks break: %w", err)
		}
	}
	return nil
}
