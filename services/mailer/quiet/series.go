package quiet

import (
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/series"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// HeadStart returns by how much the delays of a check's latest outage are shorter, because the check was down just before.
func (b *Book) HeadStart(c events.Check, now time.Time) time.Duration {
	if len(b.checks[c]) < 2 {
		return 0
	}
	_, outages := b.latestSeries(c)
	if len(outages) < 2 {
		return 0
	}
	windows := b.former.Windows(&b.catalog, c.Host, outages[0].Opened, now)
	plans := series.Plans{Catalog: b.catalog, Silences: slices.Collect(maps.Values(b.silences)), Windows: windows, Check: c}
	return series.HeadStart(outages, plans, now)
}

// crashesAnew reports whether the delays have started anew since people were notified that a check is flapping, and the outages before the
// open one, x, add up to staysDownAfter. If x counted, that news would put off the news that x stays down.
func (b *Book) crashesAnew(c events.Check, x, flappedWith *outage) bool {
	if x == flappedWith {
		return false
	}
	ids, _ := b.latestSeries(c)
	hasRecovered := !slices.Contains(ids, flappedWith.id)
	wantsReminder := slices.ContainsFunc(ids, func(id string) bool {
		ends := b.checks[c][id].acknowledge.Ends
		return ends.After(flappedWith.flapped) && ends.Before(x.opened)
	})
	return (hasRecovered || wantsReminder) && b.HeadStart(c, x.opened) >= staysDownAfter
}

// Unanswered returns the ids of a check's outages that people can still acknowledge: the open one, and the others of a series that goes on.
func (b *Book) Unanswered(c events.Check, now time.Time) []string {
	last := b.last(c)
	if last == nil || last.removed || last.acknowledged() {
		return nil
	}
	if !last.closed.IsZero() && !series.InPause(last.closed, now) {
		return nil
	}
	ids, _ := b.latestSeries(c)
	for i, id := range slices.Backward(ids) {
		if b.IsAcknowledged(c, id) {
			return ids[i+1:]
		}
	}
	return ids
}

// latestSeries returns the series that ends with the latest outage of a check, and the ids of its outages.
func (b *Book) latestSeries(c events.Check) (ids []string, outages []series.Outage) {
	last := b.last(c)
	for _, x := range b.outagesInOrder(c) {
		isUndated := x.opened.IsZero() || x.guessed
		if isUndated && x != last {
			continue
		}
		remarks := []*events.Remark{x.withheld, x.reminder, x.flap, x.acknowledge, x.undoing}
		outages = append(outages, series.Outage{Opened: x.opened, Closed: x.closed, Removed: x.removed, Remarks: remarks})
		ids = append(ids, x.id)
		if x == last {
			break
		}
	}
	outages = series.Latest(outages)
	return ids[len(ids)-len(outages):], outages
}
