package series

import (
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// After its end, an outage may only pause between two crashes. Outages with nothing but pauses between them are a series, and people can
// acknowledge each of them while it goes on.

const (
	// PauseLimit is how long a check has to be up to end a series.
	PauseLimit = 5 * time.Minute
	// Memory is for how long after its end an outage counts for its series.
	Memory = 24 * time.Hour
)

// InPause reports whether a check that has recovered at one moment is still in a pause at another. The two may be from different clocks.
func InPause(recovered, at time.Time) bool { return at.Sub(recovered).Abs() < PauseLimit }

// PausesAfter reports whether a check with this last event is in a pause. No pause follows a removal.
func PausesAfter(last *events.Outage, now time.Time) bool {
	return last.Event == events.Closed && InPause(last.Time, now)
}

// Ends collects for each check the ends of the outages of its latest series.
type Ends map[events.Check][]events.Outage

// Add takes the next event of the log.
func (e Ends) Add(o events.Outage) {
	earlier := e[o.Check]
	beginsAnew := len(earlier) > 0 && !PausesAfter(&earlier[len(earlier)-1], o.Opened)
	if beginsAnew || o.Event == events.Removed {
		delete(e, o.Check)
	}
	if o.Event == events.Closed {
		e[o.Check] = append(e[o.Check], o)
	}
}

// Has reports whether an outage that has ended belongs to the latest series of its check.
func (e Ends) Has(c events.Check, outage string) bool {
	return slices.ContainsFunc(e[c], func(o events.Outage) bool { return o.Outage == outage })
}

// Acknowledgements returns those that still hold of the earlier outages in a check's series, and then that of its latest outage.
func (e Ends) Acknowledgements(c events.Check, latest string, remarks []events.Remark, now time.Time) (all []*events.Remark) {
	for _, o := range e[c] {
		by := events.AcknowledgedBy(o.Outage, remarks)
		holds := by != nil && (by.Ends.IsZero() || by.Ends.After(now))
		if holds && o.Outage != latest {
			all = append(all, by)
		}
	}
	if by := events.AcknowledgedBy(latest, remarks); by != nil {
		all = append(all, by)
	}
	return all
}

// GoesOn reports whether the series of a check with this last event isn't over yet.
func GoesOn(last *events.Outage, now time.Time) bool {
	return last.Event == events.Opened || PausesAfter(last, now)
}
