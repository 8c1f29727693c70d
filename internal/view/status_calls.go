package view

import (
	"context"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// People miss calls, and the fallback exists for that. So a missed call is no problem of dmonitor itself once somebody else is reached,
// somebody has reacted, or the outage is over. A call that didn't get through and an SMS that didn't arrive stay problems: they will fail again.

// aftermath is what has happened around the missed calls of a day.
type aftermath struct {
	catalog      events.Catalog
	deliveries   []events.Delivery
	silences     []Silence
	acknowledged map[string]bool // by outage, also if that was undone, or the outage is over
}

// readAcknowledgements reads the remarks, if any call was missed. After an error the calls stay problems.
func (a *aftermath) readAcknowledgements(ctx context.Context, b *bus.Bus) {
	first := slices.IndexFunc(a.deliveries, func(d events.Delivery) bool { return delivery.Missed(&d) })
	if first < 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, Patience/2)
	defer cancel()
	a.acknowledged = map[string]bool{}
	_ = b.Remarks(ctx, a.deliveries[first].Time.Add(-time.Hour), func(r events.Remark) error { // The phone has rung for a while by then.
		if r.Kind == events.Acknowledged {
			a.acknowledged[r.Outage] = true
		}
		return nil
	})
}

// madeUp returns the notices of the missed calls that are no problem.
func (a *aftermath) madeUp() map[string]bool {
	accepted := map[string][]events.Delivery{} // by outage or event of a trouble
	ended := map[string]bool{}                 // by outage
	for _, d := range delivery.Verdicts(a.deliveries) {
		if d.Outage != "" && d.Event.Ends() {
			ended[d.Outage] = true
		}
		aboutTrouble := d.Trouble != "" && d.Outcome == events.Sent && delivery.Reached(&d)
		if (delivery.Heard(&d) || aboutTrouble) && !oncall.IsMachine(d.Recipient) {
			accepted[d.Outage+d.Trouble] = append(accepted[d.Outage+d.Trouble], d)
		}
	}
	notices := map[string]bool{}
	for _, d := range a.deliveries {
		if delivery.Missed(&d) && (ended[d.Outage] || a.hasReaction(&d) || a.reachesOthers(&d, accepted[d.Outage+d.Trouble])) {
			notices[d.Notice] = true
		}
	}
	return notices
}

// hasReaction reports whether somebody has acknowledged the outage of a missed call, or silences it.
func (a *aftermath) hasReaction(missed *events.Delivery) bool {
	covers := func(s Silence) bool { return s.Active && a.catalog.Match(s.Pattern, missed.Check) }
	return missed.Outage != "" && (a.acknowledged[missed.Outage] || slices.ContainsFunc(a.silences, covers))
}

// reachesOthers reports whether one of some messages went to somebody else, or is a later call of hers that has counted. Ann may
// sleep through her mail as she has slept through her call.
func (a *aftermath) reachesOthers(missed *events.Delivery, accepted []events.Delivery) bool {
	sleeper := oncall.Reader(a.catalog, missed.Recipient)
	return slices.ContainsFunc(accepted, func(d events.Delivery) bool {
		calledAgain := delivery.IsCall(&d) && d.Time.After(missed.Time)
		return calledAgain || oncall.Reader(a.catalog, d.Recipient) != sleeper
	})
}
