package letter

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// unknownTime stands for a duration that nobody knows.
const unknownTime = "an unknown time"

// lasted returns the time between two moments, for a letter that is written now. Suppose the clocks were ahead at the first moment, and
// were then set right. The second one is then earlier, or has the same date because nothing ends before it begins.
func lasted(from, until, now time.Time) string {
	wasAhead := moment.Ahead(from, moment.Sooner(until, now))
	if wasAhead && until.Sub(from) < time.Second {
		return unknownTime
	}
	return events.Span(until.Sub(from))
}

// downFor says in brief how long a check was down, given what lasted returns.
func downFor(duration string) string {
	if duration == unknownTime {
		return "down for " + duration
	}
	return "down " + duration
}
