package quiet

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A mailer may hear of the remark that a check is behind its parent before it hears of that parent's outage.
func TestWaitDoesNotReplaceAFreshRemarkAboutAParent(t *testing.T) {
	t.Parallel()
	w := newWorld(t, waiting(reachedBy(checks("gw/ping", "www/ssh"), "www", "gw"), 10*minute), 1)
	w.down("www/ssh")
	b, o := w.books[0], w.opened[check("www/ssh")]
	b.Remark(*b.withhold(o.Check, b.last(o.Check), events.Opened, Cover{Cause: events.ByParent}, noon).Remark)

	d, next := b.Due(o.Check, noon.Add(time.Millisecond))
	if d.Remark != nil || !next.Equal(noon.Add(parentNewsLag)) {
		t.Fatalf("at once, the remark is %+v, and the next look is at %s", d.Remark, next)
	}
	if d, _ = b.Due(o.Check, next); d.Remark == nil || d.Remark.Cause != events.ByFor {
		t.Errorf("the parent is still up, and the remark is %+v", d.Remark)
	}
}

// Mailers differ a little on when flapping stops covering an outage. A second remark would take its time so far out of the series.
func TestFlappingDoesNotTakeOverFromItself(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		laterBy    time.Duration
		wantRemark bool
	}{
		"by this mailer, it ends a moment later": {2 * time.Millisecond, false},
		"its end has moved":                      {minute, true},
	} {
		w := newWorld(t, checks("www/ssh"), 1)
		w.flap(FlapsAfter)
		w.down("www/ssh")
		b, ssh := w.books[0], check("www/ssh")
		stored := b.last(ssh).withheld
		stored.Until = stored.Until.Add(-c.laterBy)
		if d, _ := b.Due(ssh, stored.Until); (d.Remark != nil) != c.wantRemark {
			t.Errorf("%s: the remark is %+v", name, d.Remark)
		}
	}
}
