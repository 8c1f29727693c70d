package store

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Actions calls handle for the entries that Record has stored since a time, the oldest first. It fails rather than leave out the newest
// ones, so it needs a majority.
func (a Audit) Actions(ctx context.Context, since time.Time, handle func(AuditEntry)) error {
	newest, err := a.bus.Newest(ctx, events.StreamAudit, events.SubjectAuditActions)
	if err != nil {
		return fmt.Errorf("read the audit: %w", err)
	}
	if newest.Seq == 0 || newest.Time.Before(since) {
		return nil
	}
	var last uint64
	err = a.bus.Entries(ctx, events.StreamAudit, events.SubjectAuditActions, 0, since, func(m bus.Entry) {
		last = m.Seq
		var message auditMessage
		if json.Unmarshal(m.Data, &message) != nil {
			return
		}
		for _, e := range message.Entries {
			handle(e)
		}
	})
	if err == nil && last < newest.Seq {
		err = errors.New("the nearest copy is behind")
	}
	return doing("read the audit", err)
}

// RemovedUntil returns the time before which entries may be gone, because they were old or the audit was full. It is zero if the audit still
// has its first entry.
func (a Audit) RemovedUntil(ctx context.Context) (time.Time, error) {
	state, err := streamState(ctx, a.bus, events.StreamAudit)
	switch {
	case err != nil || state.FirstSeq <= 1:
		return time.Time{}, err
	case state.Msgs == 0:
		return state.LastTime, nil
	default:
		return state.FirstTime, nil
	}
}
