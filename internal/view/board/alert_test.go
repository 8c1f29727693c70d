package board

import (
	"fmt"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Ended alerts neither pile up, nor displace the outages of checks.
func TestEndedAlertsAreBounded(t *testing.T) {
	b, at := New(), time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	b.Outage(&events.Outage{Outage: "own", Event: events.Closed, Host: "www", Test: "ssh", Opened: at, Time: at})
	for i := range 2 * maxSpans {
		c, a := events.Check{Host: "www", Test: fmt.Sprint("disk-", i)}, &events.Alert{Title: "Disk"}
		b.Outage(&events.Outage{Outage: c.Test, Event: events.Closed, Check: c, Opened: at, Time: at.Add(time.Minute), Alert: a})
		b.Finding(events.Finding{Kind: events.FindingWarning, Check: c, Since: at, Alert: a})
		b.Finding(events.Finding{Kind: events.FindingWarning, Check: c, Since: at, Ended: at, Alert: a})
	}
	if b.Trim(at.Add(time.Hour)); len(b.spans) != maxSpans+1 || b.spans["own"] == nil || len(b.findings) > 0 {
		t.Errorf("%d outages and %d findings are left; that of the check: %v", len(b.spans), len(b.findings), b.spans["own"])
	}
}

func TestCatalogHasAlertsThatAreWarnings(t *testing.T) {
	t.Parallel()
	b := New()
	disk := events.Check{Host: "db", Test: "disk"}
	b.Finding(events.Finding{Kind: events.FindingWarning, Check: disk, Alert: &events.Alert{}, ReportedBy: "prometheus"})
	if got := b.WithAlerts().Alerts; got[disk].By != "prometheus" {
		t.Errorf("the alerts are %+v", got)
	}
}
