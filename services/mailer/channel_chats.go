package mailer

import (
	"context"
	"slices"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// operatorKnows reports whether the logs prove that an operator was notified of a recipient that fails.
func (m *Mailer) operatorKnows(ctx context.Context, c events.Catalog, recipient string) bool {
	ctx, cancel := context.WithTimeout(ctx, channelWatch)
	defer cancel()
	last, err := m.bus.LastTroubles(ctx)
	t := last[events.TroubleKey{Kind: events.TroubleReach}]
	if err != nil || !slices.Contains(t.Recipients, recipient) {
		return false
	}
	return slices.ContainsFunc(oncall.HumanOperators(c, t.Time), func(operator string) bool {
		d, err := m.bus.FindDelivery(ctx, events.TroubleNoticeID(t.ID, operator))
		if err != nil || d == nil {
			return false
		}
		return d.Outcome == events.Sent && delivery.Reached(d)
	})
}
