package trouble

import (
	"cmp"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/internal/rules/fold"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// The sentences that people read. Nothing is decided here.

// lasted returns how long a trouble has lasted until a time. The clock that dated its beginning may have been ahead.
func lasted(t *events.Trouble, until time.Time) string {
	return events.Span(max(until.Sub(t.Began), 0))
}

// whyBlind returns how many checks too few nodes can run, and the reason that most of them share.
func whyBlind(all []events.BlindCheck) string {
	if len(all) == 1 {
		return fmt.Sprintf("too few nodes can run %s: %s", all[0].Check, all[0].Reason)
	}
	most, reasons := fold.Usual(all, func(b events.BlindCheck) (string, string) { return b.Host, b.Reason })
	usual := most[0]
	if reasons > 1 {
		return fmt.Sprintf("too few nodes can run %d checks; for example %s: %s", len(all), usual.Check, usual.Reason)
	}
	return fmt.Sprintf("too few nodes can run %d checks, such as %s: %s", len(all), usual.Check, usual.Reason)
}

// whyAway returns why nothing can be committed, and which nodes are down, as far as the bus and this arbiter know.
func (s *State) whyAway(began, now time.Time) string {
	why := fmt.Sprintf("%s has not been able to commit anything for %s: %s", s.by, events.Span(now.Sub(began)),
		cmp.Or(s.majority.why, "it reaches no majority of the nodes"))
	if gone := s.nodesDown(); len(gone) > 0 {
		why += "; no message from " + phrase.List(gone)
	}
	return why
}
