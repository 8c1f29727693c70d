package view

import (
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// RemindOrder returns the order to acknowledge an outage for some time, such as "1h". The caller adds the check.
func RemindOrder(length string) (events.Order, error) {
	d, err := confdir.ParseDuration(length)
	if err != nil || d < time.Minute || d > events.MaxSilence {
		return events.Order{}, fmt.Errorf("for: %q: write a duration from 1m to 90d, such as 30m or 2h", events.Excerpt(length))
	}
	return events.Order{Kind: events.OrderRemind, For: events.Millis(d)}, nil
}

// ForGood reports whether there is an acknowledgement, and it doesn't end by itself. An order for several outages leaves those as they are.
func ForGood(by *events.Remark) bool { return by != nil && by.Ends.IsZero() }
