package bus

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
)

// ClockAhead returns by how much this machine's clock is ahead of the cluster's time; negative if it is behind. It asks the nearest member,
// which knows whether its own clock is wrong (Clock). It returns 0 for less than a minute, if no member answers, or if that one isn't sure.
func (b *Bus) ClockAhead(ctx context.Context) time.Duration {
	for _, nearest := range b.requestReports(ctx, "", 1) {
		ahead := nearest.offset + nearest.Ahead
		knowsBetter := nearest.ClockSure || nearest.Ahead != 0 && time.Now().Before(moment.Earliest)
		if knowsBetter && ahead.Abs() >= time.Minute {
			return ahead
		}
	}
	return 0
}

// CompareClock returns by how much this machine's clock is ahead of the best time that the nearest member knows, however little that is,
// and whether that member is sure of its time.
func (b *Bus) CompareClock(ctx context.Context) (ahead time.Duration, sure, answered bool) {
	for _, nearest := range b.requestReports(ctx, "", 1) {
		return nearest.offset + nearest.Ahead, nearest.ClockSure, true
	}
	return 0, false, false
}
