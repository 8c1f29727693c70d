package quiet

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// People may be notified of an outage before the mailer that gets its event decides, and a silence may begin in between. They are
// notified that it is up all the same, whether that mailer learns of the delivery before it decides or later.
func TestNotifiedBeforeTheDecision(t *testing.T) {
	t.Parallel()
	for _, before := range []bool{true, false} {
		b := New("mailer-1", FlapsAfter)
		b.Catalog(events.Merge([]events.Contribution{checks("www/ssh")}), noon.Add(-time.Hour))
		o := events.Outage{Outage: "r1", ID: "r1-opened", Event: events.Opened, Check: check("www/ssh"), Opened: noon, Time: noon}
		b.Outage(o)
		b.Silence(events.Silence{ID: "s", Pattern: "www", From: noon.Add(time.Second), Until: noon.Add(time.Hour), By: "ann"}, noon)
		if before {
			b.Notified(o.Check, o.Outage, noon.Add(time.Second))
		}
		d := b.Judge(o, false, noon.Add(2*time.Second))
		if d.Notify != before || (d.Remark == nil) != before {
			t.Errorf("delivered before: %v; the opening: %+v", before, d)
		}
		if d.Remark != nil {
			b.Remark(*d.Remark)
		}
		b.Notified(o.Check, o.Outage, noon.Add(time.Second))
		if due, _ := b.Due(o.Check, noon.Add(2*time.Hour)); due.Remark != nil {
			t.Errorf("delivered before: %v; notified again after the silence: %+v", before, due.Remark)
		}
		o.Event, o.ID, o.Time = events.Closed, "r1-closed", noon.Add(time.Minute)
		if d := b.Judge(o, false, o.Time); !d.Notify || d.Remark != nil {
			t.Errorf("delivered before: %v; the end: %+v, want a notification", before, d)
		}
	}
}
