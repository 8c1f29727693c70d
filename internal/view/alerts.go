package view

import (
	"context"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// alertsWait is how long an answer about checks waits for the alerts.
const alertsWait = 2 * time.Second

// AddAlerts adds the open alerts to a catalog, warnings included. It leaves out those that it can't read: the checks don't depend on them.
func AddAlerts(ctx context.Context, b *bus.Bus, c *events.Catalog) {
	ctx, cancel := context.WithTimeout(ctx, alertsWait)
	defer cancel()
	last, _ := b.LastOutages(ctx)
	found, _ := b.Findings(ctx)
	for _, f := range found {
		if f.Ended.IsZero() {
			c.AddAlert(f.Check, f.ReportedBy, f.Alert)
		}
	}
	for check, o := range last {
		if o.Event == events.Opened {
			c.AddAlert(check, o.ReportedBy, o.Alert)
		}
	}
}

// RefuseAlert returns an error if the last outage of a check was an alert. lacks says what an alert hasn't, such as "no node can run it".
func RefuseAlert(ctx context.Context, b *bus.Bus, c events.Check, lacks string) error {
	ctx, cancel := context.WithTimeout(ctx, alertsWait)
	defer cancel()
	if last, _ := b.LastOutage(ctx, c); last.Alert != nil {
		return fmt.Errorf("%s is an alert, reported by %s, so %s", c, board.ReportOf(&last.Outage).Sender(), lacks)
	}
	return nil
}
