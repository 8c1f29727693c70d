package view

import (
	"context"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/pause"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// ToAcknowledge lists the open outages that match a pattern. If there are none, it lists those that have only just ended: their checks may
// be up between two crashes.
func ToAcknowledge(ctx context.Context, b *bus.Bus, pattern string, now time.Time) ([]Outage, error) {
	open, err := Outages(ctx, b, OutageFilter{Pattern: pattern, State: OutageOpen})
	if err != nil || len(open) > 0 {
		return open, err
	}
	matches, err := Matcher(ctx, b, pattern)
	if err != nil {
		return nil, err
	}
	last, err := b.LastOutages(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the outages: %w", err)
	}
	var log []bus.Committed
	var ends []events.Outage
	for c, o := range last {
		if matches(c) && pause.GoesOn(&o.Outage, now) {
			log = append(log, o)
			ends = append(ends, o.Outage)
		}
	}
	about, err := remarksSince(ctx, b, ends)
	if err != nil {
		return nil, fmt.Errorf("read the acknowledgements: %w", err)
	}
	all := OutagesIn(log)
	for i, o := range all {
		all[i].Acknowledged = events.AcknowledgedBy(o.ID, about[o.ID])
	}
	return all, nil
}
