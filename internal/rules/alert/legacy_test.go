package alert

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Who has closed an alert is known from the field alone, and from the words alone after an older arbiter has stored the record.
func TestCloserByOldWordsAndNonsense(t *testing.T) {
	fire := Mark{Action: Fire, At: time.Unix(1000, 0), Node: "fra", Check: events.Check{Host: "db", Test: "load"}}
	for released, want := range map[string]Closer{
		"closed by ann":                  {By: "ann"},
		"closed by ann: fixed: new disk": {By: "ann", Because: "fixed: new disk"},
	} {
		report := Report{Action: Close, Received: fire.At.Add(time.Minute), Node: "fra", By: want.By, Reason: want.Because}
		old := report.record().Marks[0]
		if old.Reason != released {
			t.Errorf("got %q, want %q", old.Reason, released)
		}
		garbled := old
		garbled.Reason = "nonsense"
		old.Closer = Closer{}
		for _, m := range []Mark{old, garbled} {
			acts := (&Record{Marks: []Mark{fire, m}}).Acts()
			if len(acts) != 1 || (Closer{acts[0].By, acts[0].Because}) != want {
				t.Errorf("%+v: got %+v, want %+v", m, acts, want)
			}
		}
	}
}
