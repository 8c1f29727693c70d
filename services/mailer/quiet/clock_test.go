package quiet

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestDatedRemarkIsNewsOnce(t *testing.T) {
	t.Parallel()
	b := New("fra", 0)
	r := events.Remark{ID: "r", Outage: "o", Check: check("www/ssh"), Kind: events.Reminded, Step: 1, Time: noon}
	for i, want := range []bool{true, false} {
		if got := b.RemarkAt(r, moment.Read(noon, noon), noon); got != want {
			t.Errorf("after %d copies, it is news: %t", i, got)
		}
	}
}

// The mailer's clock was an hour behind when it read the remarks, so it took their times for wrong.
func TestRemarksGetTheirTimesBackWhenTheClockIsSet(t *testing.T) {
	t.Parallel()
	b := New("fra", 0)
	behind := noon.Add(-time.Hour)
	x := b.outage(check("www/ssh"), "o")
	for kind, kept := range map[events.RemarkKind]**events.Remark{
		events.Suppressed: &x.withheld, events.Reminded: &x.reminder, events.Flapping: &x.flap, events.Steady: &x.steady,
		events.Acknowledged: &x.acknowledge, events.Unacknowledged: &x.undoing,
	} {
		b.RemarkAt(events.Remark{ID: "r", Outage: "o", Check: check("www/ssh"), Kind: kind, Step: 1, Time: noon}, moment.Read(noon, behind), behind)
		x.dates[kind] = moment.Read(noon, noon) // A real clock's monotonic reading has this effect.
		b.ClockWasSet(noon)
		if got := (*kept).Time; !got.Equal(noon) {
			t.Errorf("%s is at %v", kind, got)
		}
	}
}
