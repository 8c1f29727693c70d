package evidence

import (
	"context"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/series"
	"github.com/dmonitor/dmonitor/internal/view/why"
)

// earlier reads the outages of a series that began before those that were read.
func (g *gathering) earlier(ctx context.Context) error {
	if len(g.Outages) == 0 {
		return nil
	}
	first := g.Outages[0]
	wasUpBefore := first.Opened.Sub(g.At.Add(-why.Around)) >= series.PauseLimit
	if wasUpBefore {
		return nil
	}
	ends := series.Ends{}
	err := g.bus.OutagesOf(ctx, g.Check, first.Opened.Add(-series.Memory), func(o bus.Committed) error {
		if o.Outage.Outage == first.Outage {
			return errEnough
		}
		ends.Add(o.Outage)
		return nil
	})
	g.Earlier = ends[g.Check]
	return err
}
