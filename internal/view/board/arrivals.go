package board

import (
	"slices"

	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Arrivals finds the outages that are new since a reader's last look. The zero value is ready.
type Arrivals struct{ open map[string]bool }

// Look returns a sentence about the new outages; empty if there are none. At the first look, none is new.
func (a *Arrivals) Look(b *Board) string {
	before := a.open
	a.open = map[string]bool{}
	var names []string
	for id, s := range b.spans {
		if s.Opened.IsZero() || !s.Closed.IsZero() {
			continue
		}
		a.open[id] = true
		if before != nil && !before[id] {
			names = append(names, s.Host+" "+s.Name())
		}
	}
	if len(names) == 0 {
		return ""
	}
	slices.SortFunc(names, Natural)
	return events.Count(len(names), "new outage") + ": " + alike.Few(names)
}
