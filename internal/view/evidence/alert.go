package evidence

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/view/board"
	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// alert finds out whether a check that isn't configured is that of an alert, and then who its recipients are.
func (g *gathering) alert(ctx context.Context) {
	if g.Definition != nil {
		return
	}
	for i := range g.Outages {
		if o := &g.Outages[i]; g.Alert == nil || !o.Opened.After(g.At) {
			g.Report = board.ReportOf(o)
		}
	}
	if len(g.Outages) == 0 {
		last, _ := g.bus.LastOutage(ctx, g.Check) // outages has read it before.
		g.Report = board.ReportOf(&last.Outage)
	}
	found, _ := g.bus.Findings(ctx) // Without them, the check counts as unknown.
	for _, f := range found {
		if f.Check == g.Check && f.Alert != nil {
			g.warning(ctx, &f.Finding)
		}
	}
	if g.Alert != nil {
		g.Suggestions = nil
		configured(g.Evidence, g.In(g.Catalog, g.Check))
	}
}

// warning reads the evidence about an alert's warning, if the question is about it rather than about an outage.
func (g *gathering) warning(ctx context.Context, f *events.Finding) {
	isAsked := g.asksAbout(f)
	if isAsked || len(g.Outages) == 0 {
		g.Report = board.Report{ReportedBy: f.ReportedBy, Alert: f.Alert}
	}
	if !isAsked {
		return
	}
	g.Warning = f
	var err error
	if g.Silences, err = g.bus.Silences(ctx); err != nil {
		g.Unread = append(g.Unread, why.Silences)
	}
	if err := g.warningDeliveries(ctx, f); err != nil && !errors.Is(err, errEnough) {
		g.Unread = append(g.Unread, why.Deliveries)
	}
}

// asksAbout reports whether a warning is nearer to the time in question than any outage. An outage wins if both lasted then.
func (g *gathering) asksAbout(f *events.Finding) bool {
	away := func(began, ended time.Time) time.Duration {
		if ended.IsZero() {
			return max(began.Sub(g.At), 0)
		}
		return max(began.Sub(g.At), g.At.Sub(ended), 0)
	}
	last := map[string]time.Duration{} // by outage, as of its last event
	for _, o := range g.Outages {
		last[o.Outage] = away(o.Opened, time.Time{})
		if o.Event.Ends() {
			last[o.Outage] = away(o.Opened, o.Time)
		}
	}
	warning := away(f.Since, f.Ended)
	for _, outage := range last {
		if outage <= warning {
			return false
		}
	}
	return warning <= why.Around
}

// warningDeliveries reads the results of the messages about any warnings since this one began.
func (g *gathering) warningDeliveries(ctx context.Context, f *events.Finding) error {
	g.Deliveries = nil
	read := 0
	return g.bus.Deliveries(ctx, moment.Before(f.Noted, g.today), func(d events.Delivery) error {
		read++
		if read > maxDeliveries {
			return errEnough
		}
		if strings.HasPrefix(d.Bulletin, "warning") {
			g.Deliveries = append(g.Deliveries, d)
		}
		return nil
	})
}
