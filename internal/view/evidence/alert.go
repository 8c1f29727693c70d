package evidence

import (
	"context"

	"github.com/dmonitor/dmonitor/internal/view/board"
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
		found, _ := g.bus.Findings(ctx) // Without them, the check counts as unknown.
		for _, f := range found {
			if f.Check == g.Check && f.Alert != nil {
				g.Report, g.Warning = board.Report{ReportedBy: f.ReportedBy, Alert: f.Alert}, f.Ended.IsZero()
			}
		}
	}
	if g.Alert != nil {
		g.Suggestions = nil
		configured(g.Evidence, g.In(g.Catalog, g.Check))
	}
}
