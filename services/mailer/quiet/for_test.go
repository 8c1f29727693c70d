package quiet

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// waiting gives all checks a `for`.
func waiting(c events.Contribution, wait time.Duration) events.Contribution {
	for i := range c.Checks {
		c.Checks[i].For = events.Millis(wait)
	}
	c.Recipients = []events.Recipient{{Address: "ops@example.com"}}
	return c
}

// waitingOutage returns a world in which www/ssh has just failed, and has to last 10 minutes.
func waitingOutage(t *testing.T) (*world, *Book, events.Outage) {
	t.Helper()
	w := newWorld(t, waiting(checks("www/ssh"), 10*minute), 1)
	w.down("www/ssh")
	w.want("12:00 (opened www/ssh: for)")
	return w, w.books[0], w.opened[check("www/ssh")]
}

func TestOnlyAnOpenOutageWaits(t *testing.T) {
	t.Parallel()
	w, b, o := waitingOutage(t)
	if !b.Waits(o.Check, o.Outage, w.now) {
		t.Error("it doesn't wait while it is open")
	}
	w.up("www/ssh")
	if b.Waits(o.Check, o.Outage, w.now) || b.Waits(o.Check, "unknown", w.now) {
		t.Error("an outage waits that is over, or unknown")
	}
}

func TestOutageMayWaitUntilPeopleAreNotified(t *testing.T) {
	t.Parallel()
	w := newWorld(t, checks("www/ssh"), 1)
	w.down("www/ssh")
	o := w.opened[check("www/ssh")]
	if !w.books[0].MayWait(o.Check, "unknown") {
		t.Error("an outage that the book doesn't have yet may not wait")
	}
	if w.books[0].MayWait(o.Check, o.Outage) {
		t.Error("it may wait after people were notified")
	}
}

// Nobody could end the wait then.
func TestWaitIsIgnoredWithoutMajority(t *testing.T) {
	t.Parallel()
	w, b, o := waitingOutage(t)
	if b.Quiet(o, w.now) {
		t.Error("nobody is notified")
	}
	w.acknowledge("www/ssh")
	if !b.Quiet(o, w.now) {
		t.Error("people are notified of an acknowledged outage")
	}
}

func TestEditMovesTheEndOfAWait(t *testing.T) {
	t.Parallel()
	for _, wait := range []time.Duration{5 * minute, 20 * minute} {
		w, b, o := waitingOutage(t)
		w.wait(minute)
		w.conf = waiting(checks("www/ssh"), wait)
		w.conf.Checks[0].Edited = w.now
		w.configure(all)
		if d, _ := b.Due(o.Check, w.now); d.Remark == nil || !d.Remark.Until.Equal(noon.Add(wait)) {
			t.Errorf("for %s: the remark is %+v", wait, d.Remark)
		}
	}
}

func TestParentThatStillWaitsCoversItsChild(t *testing.T) {
	t.Parallel()
	w := newWorld(t, waiting(reachedBy(checks("gw/ping", "www/ssh"), "www", "gw"), 10*minute), 1)
	w.down("www/ssh")
	w.wait(minute)
	w.down("gw/ping")
	w.wait(9*minute + time.Second)
	w.want("12:00 (opened www/ssh: for)", "12:01 (opened gw/ping: for)", "12:10 (opened www/ssh: parent)")
}

// At a first install, the recipients and "off: true" arrive together, while an outage is open that nobody has judged.
func TestOutageOfACheckThatIsOffWakesNobody(t *testing.T) {
	t.Parallel()
	conf := waiting(checks("www/ssh"), 10*minute)
	conf.Off = []events.OffCheck{{Check: check("www/ssh"), Edited: noon.Add(minute)}}
	w := newWorld(t, conf, 1)
	w.down("www/ssh")
	w.want()
}
