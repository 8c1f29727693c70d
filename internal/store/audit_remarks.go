package store

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// silences passes on an entry for each silence, and one for each removal, which is a later version that ends earlier.
func (a Audit) silences(ctx context.Context, keep func(AuditEntry)) error {
	ends := map[string]time.Time{}
	return a.bus.Entries(ctx, events.StreamRemarks, events.AllSilences, 0, time.Time{}, func(m bus.Entry) {
		s, err := events.Decode[events.Silence](m.Subject, m.Data)
		if err != nil {
			return
		}
		e := AuditEntry{ID: "silence-" + s.ID, Time: m.Time, Kind: AuditSilence, By: s.By, Action: "silenced", Target: s.Pattern}
		if end, known := ends[s.ID]; s.RemovedBy != "" || known && s.Until.Before(end) {
			e.ID, e.Action, e.By = e.ID+"-removed", "removed the silence of", cmp.Or(s.RemovedBy, "unknown")
		} else {
			e.Detail = "for " + confdir.Duration(s.Until.Sub(s.From).Round(time.Second))
			if s.From.After(m.Time.Add(time.Minute)) {
				e.Detail += " from " + s.From.UTC().Format("2006-01-02 15:04 MST")
			}
			if s.Because != "" {
				e.Detail += fmt.Sprintf(" (%s)", s.Because)
			}
		}
		ends[s.ID] = s.Until
		keep(e)
	})
}

// acknowledgements passes on an entry for each acknowledgement, and for each that was undone.
func (a Audit) acknowledgements(ctx context.Context, since time.Time, keep func(AuditEntry)) error {
	pass := func(kind events.RemarkKind, action string) error {
		return a.bus.Entries(ctx, events.StreamRemarks, events.SubjectRemarks+string(kind)+".>", 0, since, func(m bus.Entry) {
			if r, err := events.Decode[events.Remark](m.Subject, m.Data); err == nil {
				e := AuditEntry{ID: r.ID, Time: r.Time, Kind: AuditAck, By: r.By, Action: action, Target: r.Check.String(), Detail: r.Reason}
				switch {
				case r.Ends.IsZero():
				case kind == events.Unacknowledged:
					e.By, e.Action = "dmonitor", "ended the acknowledgement of"
				default:
					e.Detail = "for " + confdir.Duration(r.Ends.Sub(r.Time).Round(time.Second))
					if r.Reason != "" {
						e.Detail += fmt.Sprintf(" (%s)", r.Reason)
					}
				}
				keep(e)
			}
		})
	}
	if err := pass(events.Acknowledged, "acknowledged"); err != nil {
		return err
	}
	return pass(events.Unacknowledged, "undid the acknowledgement of")
}
