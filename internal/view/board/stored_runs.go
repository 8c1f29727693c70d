package board

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// StoredSince returns the time of the oldest of these runs if there were older ones after from that are not stored any more, and else
// the zero time. Results are lost when there are too many, and when most members restart. A new check has no older runs either, but then
// the hourly summaries, which count every result, count no more than these. A removed check has no interval, so it isn't known when its
// first run was due.
func StoredSince(runs []Measured, hours []events.Summary, interval time.Duration, from time.Time) time.Time {
	if len(runs) == 0 || interval == 0 || !runs[0].At.After(from.Add(2*interval)) {
		return time.Time{}
	}
	for _, h := range hours {
		if h.Period != events.Hour || h.From.Add(time.Hour).Before(from.Add(-time.Hour)) {
			continue
		}
		missing := -len(h.Nodes) // The last run of an hour may be stored in the next one.
		for _, n := range h.Nodes {
			missing += n.Up + n.Down + n.None
		}
		for _, r := range runs {
			if r.At.UTC().Truncate(time.Hour).Equal(h.From) {
				missing--
			}
		}
		if missing > 0 {
			return runs[0].At
		}
	}
	return time.Time{}
}
