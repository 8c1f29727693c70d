package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// PruneAlerts removes what alerts have beyond their shares of the streams, as of now, and returns the number of messages. full is as
// alert.History.Excess says. What the report on who was on call needs is stored first, if there is room: see Pruned.
func PruneAlerts(ctx context.Context, b *bus.Bus, shares map[string]alert.Share, now time.Time) (removed int, full []string, err error) {
	rotas, err := NewShifts(b).Records(ctx)
	woken := newWakings(rotas)
	woken.everybody = err != nil
	var h alert.History
	configured := map[string]bool{} // by AlertID: checks that only have a name like an alert
	err = errors.Join(
		readAbout(ctx, b, events.StreamOutages, events.AllPropose, configured, func(o *events.Outage, m alert.Message) {
			if o.Event == events.Opened && o.Alert == nil {
				configured[o.AlertID()] = true
			} else {
				h.Event(o, m)
			}
		}),
		readAbout(ctx, b, events.StreamRemarks, events.AllRemarks, configured, func(r *events.Remark, m alert.Message) {
			h.Remark(r, m)
			woken.addRemark(r)
		}),
		readAbout(ctx, b, events.StreamDeliveries, events.AllDeliveries, configured, func(d *events.Delivery, m alert.Message) {
			h.Delivery(d, m)
			woken.addDelivery(d, m)
		}),
	)
	if err != nil {
		return 0, nil, err
	}
	excess, full := h.Excess(shares, now)
	if err := NewShifts(b).keepPruned(ctx, woken, excess, prunedKind.share.bytes); err != nil {
		return 0, full, err
	}
	for _, m := range excess { // One by one: the end of an outage must not go before its beginning.
		if err := b.Delete(ctx, m.Stream, m.Seq); err != nil {
			return removed, full, err
		}
		removed++
	}
	return removed, full, nil
}

// StreamLevels returns how full the streams are in which alerts have a share.
func StreamLevels(ctx context.Context, b *bus.Bus, shares map[string]alert.Share) (map[string]alert.Level, error) {
	levels := map[string]alert.Level{}
	for name := range shares {
		s, err := b.JetStream().Stream(ctx, name)
		if err != nil {
			return nil, fmt.Errorf("ask how full %s is: %w", name, err)
		}
		state := s.CachedInfo().State
		levels[name] = alert.Level{Messages: int(state.Msgs), Bytes: int(state.Bytes), Last: state.LastSeq}
	}
	return levels, nil
}

// readAbout calls add for the messages of a stream that are about alerts.
func readAbout[T any, P interface {
	*T
	events.Message
	AlertID() string
}](ctx context.Context, b *bus.Bus, stream, pattern string, but map[string]bool, add func(P, alert.Message),
) error {
	const overhead = 40 // bytes that a stream needs for a message besides its subject and data
	return b.Entries(ctx, stream, pattern, 0, time.Time{}, func(e bus.Entry) {
		if !bytes.Contains(e.Data, []byte(events.AlertMark)) {
			return
		}
		if m, err := events.Decode[T, P](e.Subject, e.Data); err == nil && P(&m).AlertID() != "" && !but[P(&m).AlertID()] {
			add(&m, alert.Message{Stream: stream, Seq: e.Seq, Size: len(e.Data) + len(e.Subject) + overhead, Stored: e.Time})
		}
	})
}
