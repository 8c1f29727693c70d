package view

import (
	"context"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/history/timeline"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Timeline returns the story of some outages, with their remarks and notifications.
func Timeline(ctx context.Context, b *bus.Bus, outages []timeline.Outage, now time.Time) ([]timeline.Line, error) {
	wanted := map[string]bool{}
	since := now
	for _, o := range outages {
		wanted[o.ID] = true
		since = moment.Earlier(since, moment.Before(o.Opened, now))
	}
	var remarks []events.Remark
	err := b.Remarks(ctx, since, func(r events.Remark) error {
		if wanted[r.Outage] {
			remarks = append(remarks, r)
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("read the acknowledgements and comments: %w", err)
	}
	var deliveries []events.Delivery
	err = b.Deliveries(ctx, since, func(d events.Delivery) error {
		if wanted[d.Outage] {
			deliveries = append(deliveries, d)
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("read the notifications: %w", err)
	}
	return timeline.Of(outages, remarks, deliveries), nil
}
