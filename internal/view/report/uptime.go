package report

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Uptime adds up summaries for a status page. There a silence hides no outage: only announced maintenance is left out.
type Uptime struct{ Up, Down events.Millis }

// Add adds a summary. announced returns how much of an interval was announced as maintenance.
func (u *Uptime) Add(s *events.Summary, announced func(from, until time.Time) time.Duration) {
	u.Up += s.Up
	for _, d := range s.AllDowntimes() {
		// Announced maintenance is a silence, too. So only silenced time can lie in it.
		u.Down += d.Down + max(d.Silenced-events.Millis(announced(d.From, d.Until)), 0)
	}
}

// Percent returns the availability, as a report does; nil if no time counts.
func (u Uptime) Percent() *float64 { return percent(u.Up, u.Down, digitsOf(0)) }
