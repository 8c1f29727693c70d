package unheard

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// An alert that waits on purpose because of its labels isn't unheard.
func TestLabels(t *testing.T) {
	open := func(t *testing.T) *world {
		t.Helper()
		w := newWorld(t, to(ann))
		rule := events.AlertRule{Labels: []events.LabelMatch{{Name: "team", Patterns: []string{"db"}}}, Recipients: []string{bob}}
		w.edit(func(c *events.Contribution) {
			c.Inbound = []events.Inbound{{Name: "prometheus", NoRecipients: true, Rules: []events.AlertRule{rule}}}
		})
		o := w.opening(events.Check{Host: "shop", Test: "errors-1a2b"})
		o.Alert, o.ReportedBy = &events.Alert{Title: "Errors", Labels: []events.AlertLabel{{Name: "team", Value: "db"}}}, "prometheus"
		w.commit(o)
		return w
	}
	t.Run("a rule names somebody", func(t *testing.T) { open(t).want(hour, "5m0s shop") })
	t.Run("it is silenced", func(t *testing.T) {
		w := open(t)
		w.Silenced(events.Silence{ID: "s", Pattern: "*/*{team=db}", From: noon, Until: noon.Add(2 * hour)})
		w.want(hour)
	})
}
