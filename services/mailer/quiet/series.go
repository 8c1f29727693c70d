package quiet

import (
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/pause"
	"github.com/dmonitor/dmonitor/internal/rules/series"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// HeadStart returns by how much the delays of a check's latest outage are shorter, because the check was down just before.
func (b *Book) HeadStart(c events.Check, now time.Time) time.Duration {
	if len(b.checks[c]) < 2 {
		return 0
	}
	_, outages := b.latestSeries(c)
	plans := series.Plans{Catalog: b.catalog, Silences: slices.Collect(maps.Values(b.silences)), Windows: b.catalog.Hosts[c.Host].Windows, Check: c}
	return series.HeadStart(outages, plans, now)
}

// Unanswered returns the ids of a check's outages that people can still acknowledge: the open one, and the others of a series that goes on.
func (b *Book) Unanswered(c events.Check, now time.Time) []string {
	last := b.last(c)
	if last == nil || last.removed || last.acknowledged() {
		return nil
	}
	if !last.closed.IsZero() && !pause.Between(last.closed, now) {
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
