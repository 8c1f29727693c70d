package store

import (
	"context"
	"encoding/json"
	"path/filepath"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const alertJournal = "alerts.jsonl" // in the data folder

// AlertJournal has the records of alerts that the bus may not have yet.
type AlertJournal = JournalOf[alert.Record, *alert.Record]

// NewAlertJournal returns the journal in a data folder. The file is created by the first Rewrite.
func NewAlertJournal(data string) *AlertJournal {
	return &AlertJournal{name: filepath.Join(data, alertJournal)}
}

// Alerts has the records of alerts.
type Alerts struct{ bus *bus.Bus }

// NewAlerts returns the records on a bus.
func NewAlerts(b *bus.Bus) Alerts { return Alerts{b} }

// Put replaces the record that has the sequence last. It returns bus.ErrConflict if another node was first.
func (s Alerts) Put(ctx context.Context, r *alert.Record, last uint64) (uint64, error) {
	return alertKind.at(s.bus, r.ID).about("the record of an alert").swap(ctx, *r, last)
}

// Newest returns the record of an alert from the leader. If there is none that it can read, the record has only the id.
func (s Alerts) Newest(ctx context.Context, id string) (alert.Record, uint64, error) {
	r, seq, err := alertKind.at(s.bus, id).Get(ctx)
	if r.ID != id {
		r = alert.Record{ID: id}
	}
	return r, seq, err
}

// Records calls handle for the records that were stored after a sequence, and returns the sequence of the last. It needs no majority.
func (s Alerts) Records(ctx context.Context, after uint64, handle func(alert.Record, uint64)) (uint64, error) {
	last, err := alertKind.each(ctx, s.bus, selection{after: after}, func(r Stored[alert.Record]) { handle(r.Value, r.Seq) })
	return last.Seq, err
}

// Warnings is Records for the findings of alerts.
func (s Alerts) Warnings(ctx context.Context, after uint64, handle func(*events.Finding, uint64)) (uint64, error) {
	err := s.bus.Entries(ctx, events.StreamRecords, events.AllFindings, after, time.Time{}, func(e bus.Entry) {
		if f, err := events.Decode[events.Finding](e.Subject, e.Data); err == nil && f.AlertID() != "" {
			handle(&f, e.Seq)
		}
		after = e.Seq
	})
	return after, err
}

// Serve calls take for the reports that intakes send, one batch at a time. answer may be called later, and more than once.
func (s Alerts) Serve(take func(b AlertBatch, answer func(AlertReceipt))) (*bus.Subscription, error) {
	return s.bus.Handle(events.SubjectAlerts, func(data []byte, reply func([]byte) error) error {
		batch, err := decode[AlertBatch](data)
		if err != nil || reply == nil {
			return err
		}
		take(batch, func(r AlertReceipt) {
			if data, err := json.Marshal(r); err == nil {
				_ = reply(data) // Without it, the sender tries again.
			}
		})
		return nil
	})
}
