// Package past pairs the events of outages, and adds up hours and days. The history, the reports and all pages use it, so they agree.
//
//   - An outage's events may come in any order, and any number of times. One event is enough to know when it began.
//   - Each time counts once. Of two stored summaries of a period, the first one counts. An hour counts only if its day has no summary, and
//     an hour that isn't stored yet counts only until it is.
//   - Availability is the time up, as a part of the time up and down. Only status pages count silenced time: see Public.
package past

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Outage is the time in which a check was down.
type Outage struct {
	ID      string
	Check   events.Check
	From    time.Time
	Until   time.Time // zero: it isn't over
	Removed bool      // it ended because its check was removed
}

// With returns the outage with one more of its events, and reports whether that event has become its end. A removal counts before a
// recovery, because an arbiter of an older version may also close an outage that ended with its check. Otherwise the earlier end counts.
func (o Outage) With(e *events.Outage) (_ Outage, ends bool) {
	o.ID, o.Check, o.From = e.Outage, e.Check, e.Opened
	removed := e.Event == events.Removed
	if ends = e.Event.Ends() && (o.Until.IsZero() || removed && !o.Removed || removed == o.Removed && e.Time.Before(o.Until)); ends {
		o.Until, o.Removed = e.Time, removed
	}
	return o, ends
}
