package evidence

import (
	"context"
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// retries reads the notifications about the outages that wait for another attempt. They only add the server's reply to the answer, so
// what can't be read in time is left out.
func (g *gathering) retries(ctx context.Context) {
	if g.Waiting == 0 || len(g.Outages) == 0 {
		return
	}
	ctx, stop := context.WithTimeout(ctx, leaderWait)
	defer stop()
	_ = g.bus.Waiting(ctx, func(w events.Waiting) error {
		isItsOutage := func(o events.Outage) bool { return o.Outage == w.Notice.Outage.Outage }
		if w.Notice.Waited.Failure != "" && slices.ContainsFunc(g.Outages, isItsOutage) {
			g.Retries = append(g.Retries, w)
		}
		return nil
	})
}
