package evidence

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/view/why"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// isMisdated reports whether a time is from a clock that was ahead. Entries with right times may follow it in a log.
func (g *gathering) isMisdated(t time.Time) bool {
	return t.After(moment.Later(g.At, g.Now).Add(why.Around))
}

// openInTheFuture returns the check's open outage, if the question is about now, and a clock that was ahead has dated that outage.
func (g *gathering) openInTheFuture() (events.Outage, bool) {
	if len(g.Outages) == 0 || g.At.Before(g.Now) {
		return events.Outage{}, false
	}
	last := g.Outages[len(g.Outages)-1]
	return last, last.Event == events.Opened && last.Time.After(g.At.Add(time.Minute))
}
