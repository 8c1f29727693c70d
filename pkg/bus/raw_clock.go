package bus

import (
	"context"
	"time"
)

// ClockAhead returns by how much this machine's clock is ahead of the cluster's time; negative if it is behind. It asks the nearest member,
// which knows whether its own clock is wrong (Clock). It returns 0 for less than a minute, and if no member answers.
func (r Raw) ClockAhead(ctx context.Context) time.Duration {
	for _, nearest := range r.b.requestReports(ctx, "", 1) {
		ahead := nearest.offset + nearest.Ahead
		if !nearest.Now.IsZero() && ahead.Abs() >= time.Minute {
			return ahead
		}
	}
	return 0
}
