package view

import (
	"context"
	"fmt"
	"maps"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// alertsWait is how long an answer about checks waits for the alerts.
const alertsWait = 2 * time.Second

// AddAlerts adds the open alerts to a catalog, warnings included. It leaves out those that it can't read: the checks don't depend on them.
func AddAlerts(ctx context.Context, b *bus.Bus, c *events.Catalog) {
	AddAlertsSince(ctx, b, c, time.Time{})
}

// AddAlertsSince also adds the outages of alerts that have ended after a time, unless that is zero.
func AddAlertsSince(ctx context.Context, b *bus.Bus, c *events.Catalog, since time.Time) {
	ctx, cancel := context.WithTimeout(ctx, alertsWait)
	defer cancel()
	var last map[events.Check]bus.Committed
	if since.IsZero() {
		last, _ = b.OpenOutages(ctx)
	} else {
		last, _ = b.LastOutagesSince(ctx, since)
	}
	found, _ := b.Findings(ctx)
	all := board.Reports{}
	for check, o := range last {
		if !since.IsZero() && o.Time.After(since) {
			all[check] = board.Report{ReportedBy: o.ReportedBy, Alert: o.Alert}
		}
	}
	for check, r := range c.Alerts {
		all[check] = board.Report{ReportedBy: r.By, Alert: &r.Alert}
	}
	for _, f := range found {
		if f.Ended.IsZero() && f.Alert != nil {
			all[f.Check] = board.Report{ReportedBy: f.ReportedBy, Alert: f.Alert}
		}
	}
	maps.Copy(all, openAlerts(last))
	*c = all.In(*c)
}

func openAlerts(last map[events.Check]bus.Committed) board.Reports {
	all := board.Reports{}
	for check, o := range last {
		if o.Event == events.Opened && o.Alert != nil {
			all[check] = board.Report{ReportedBy: o.ReportedBy, Alert: o.Alert}
		}
	}
	return all
}

// Called returns what people call a check: HOST/TEST, or the host and the title of an alert.
func Called(ctx context.Context, b *bus.Bus, c events.Check) string {
	if c.AlertID() == "" {
		return c.String()
	}
	ctx, cancel := context.WithTimeout(ctx, alertsWait)
	defer cancel()
	last, _ := b.LastOutage(ctx, c)
	return NameOf(c, board.ReportOf(&last.Outage))
}

// NameOf is Called for a caller that has the check's outage.
func NameOf(c events.Check, r board.Report) string {
	if r.Alert == nil {
		return c.String()
	}
	return c.Host + ": " + r.Called(c.Test)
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
