package series

import (
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Outages a and b are a series. What follows them continues it, begins another one, or ends it.
func TestEndsKeepOnlyTheLatestSeries(t *testing.T) {
	ssh := events.Check{Host: "www", Test: "ssh"}
	noon := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	recovered := noon.Add(time.Hour)
	for name, c := range map[string]struct {
		next  events.Event
		upFor time.Duration
		want  string
	}{
		"an open outage after a pause":    {events.Opened, time.Minute, "ab"},
		"an end after the longest pause":  {events.Closed, PauseLimit - time.Second, "abc"},
		"an open outage after a recovery": {events.Opened, PauseLimit, ""},
		"an end after a recovery":         {events.Closed, PauseLimit, "c"},
		"a removal":                       {events.Removed, time.Minute, ""},
	} {
		ends := Ends{}
		ends.Add(events.Outage{Check: ssh, Outage: "a", Event: events.Closed, Opened: noon.Add(-time.Minute), Time: noon})
		ends.Add(events.Outage{Check: ssh, Outage: "b", Event: events.Closed, Opened: noon.Add(time.Minute), Time: recovered})
		at := recovered.Add(c.upFor)
		ends.Add(events.Outage{Check: ssh, Outage: "c", Event: c.next, Opened: at, Time: at})
		for _, id := range []string{"a", "b", "c"} {
			if got := ends.Has(ssh, id); got != strings.Contains(c.want, id) {
				t.Errorf("%s: %s is in the series: %t", name, id, got)
			}
		}
	}
}
