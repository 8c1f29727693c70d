package quiet

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A mailer whose clock differs computes another end of a wait. That is no edit of `for`, whatever the words of the remark are.
func TestNonsenseMovesNoWait(t *testing.T) {
	c := events.Check{Host: "www", Test: "ssh"}
	catalog := checks(c.String())
	catalog.Checks[0].For = events.Millis(time.Hour)
	w := newWorld(t, catalog, 1)
	w.down(c.String())
	b := w.books[0]
	stored := b.last(c).withheld
	stored.Reason = "nonsense"
	stored.Until = stored.Until.Add(time.Hour)
	if d, _ := b.Due(c, w.now); d.Remark != nil {
		t.Errorf("the same `for`: got %+v", d.Remark)
	}
	stored.For *= 2
	if d, _ := b.Due(c, w.now); d.Remark == nil {
		t.Error("a shorter `for` has no remark")
	}
}
