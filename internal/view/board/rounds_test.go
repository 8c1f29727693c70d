package board_test

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Nothing that belongs to an outage is listed as down for one node only, and no check is while its outage is open.
func TestOutageIsNotDownForOneNode(t *testing.T) {
	t.Parallel()
	b, began := known(ssh), noon.Add(-time.Hour)
	round := func(id string, at time.Time, closing bool) {
		b.Round(events.Round{ID: id, Check: ssh, Verdict: events.Dismissed, Closing: closing, Started: at, Ended: at, Agree: 2})
	}
	round("alone", began.Add(-time.Hour), false)
	round("of an outage that the board has not read", began.Add(-2*time.Hour), true)
	round("first sign", began.Add(-time.Second), false)
	round("of an arbiter that lags", began.Add(time.Minute), false)
	b.Finding(events.Finding{Kind: events.FindingPartial, Check: ssh, Since: began.Add(-time.Hour)})
	b.Outage(opened(ssh, "a", began))
	if o := b.Overview(noon); len(o.Dismissed)+len(o.Partial) > 0 {
		t.Errorf("during the outage: %+v and %+v", o.Dismissed, o.Partial)
	}
	b.Outage(closed(ssh, "a", began, noon))
	if o := b.Overview(noon); len(o.Dismissed) != 1 || o.Dismissed[0].ID != "alone" {
		t.Errorf("after the outage: %+v", o.Dismissed)
	}
}
