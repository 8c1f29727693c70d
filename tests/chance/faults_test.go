package chance

import (
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/quiet"
)

// withPairs also has the clusters with the longest pauses between their runs.
var withPairs = slices.Concat(clusters, []cluster{{"two", 2, false}, {"two, one blocked", 2, true}})

func timeoutOf(d time.Duration) option { return func(w *world) { w.def.Timeout = events.Millis(d) } }

// slowest lets the website die at each second of an interval. It calls then, and returns the longest time from its return to the outage.
func slowest(t *testing.T, c cluster, then func(*world), options ...option) (longest time.Duration) {
	t.Helper()
	for phase := time.Millisecond; phase < events.DefaultInterval; phase += time.Second {
		w := newWorld(c, healthy, options...).pass(5)
		w.wait(phase)
		w.fails = dead
		then(w)
		from := w.now
		if w.pass(5); len(w.outages) != 1 {
			t.Fatalf("%s: %d outages", c.name, len(w.outages))
		}
		longest = max(longest, w.outages[0]-from)
	}
	return longest
}

// Two deploys in a row restart the website, each for just under five seconds.
func TestShortRestartIsNoOutage(t *testing.T) {
	t.Parallel()
	const restart = 4900 * time.Millisecond
	for _, c := range withPairs {
		for phase := time.Millisecond; phase < events.DefaultInterval; phase += 250 * time.Millisecond {
			w := newWorld(c, healthy).pass(5)
			w.wait(phase)
			for range 2 {
				w.fails = dead
				w.wait(restart)
				w.fails = healthy
				w.wait(events.DefaultInterval - restart)
			}
			if len(w.outages) > 0 {
				t.Fatalf("%s: restarts %v after a run are an outage", c.name, phase)
			}
		}
	}
}

// The mail is due within 8 s of the first failed try, and the mailer needs some of that time.
func TestRefusedConnectionIsSoonAnOutage(t *testing.T) {
	t.Parallel()
	untilFirstTry := func(w *world) {
		tried := false
		w.fails = func() bool { tried = true; return true }
		for !tried {
			w.wait(10 * time.Millisecond)
		}
	}
	for _, c := range withPairs {
		took := slowest(t, c, untilFirstTry)
		t.Logf("%s: %v", c.name, took)
		if took > 6500*time.Millisecond {
			t.Error("want 6.5 s at most")
		}
	}
}

// If a child fails at once, the mailer has all nodes confirm its parent, and waits for quiet.ParentTimeout. Retries must add nothing to that.
func TestHangingParentIsDownAfterOneTimeout(t *testing.T) {
	t.Parallel()
	mailerAsks := func(w *world) {
		w.wait(2 * time.Second) // A regular run of the parent may begin before the child's outage.
		for _, n := range w.nodes {
			w.confirm(n, "mailer")
		}
	}
	for _, c := range withPairs {
		for _, timeout := range []time.Duration{time.Second, events.DefaultTimeout, quiet.ParentTimeout - 2*time.Second} {
			if took := slowest(t, c, mailerAsks, hanging, timeoutOf(timeout)); took > timeout {
				t.Errorf("%s, timeout %v: the outage takes %v", c.name, timeout, took)
			}
		}
	}
}

// If a parent fails at once, it covers the children whose outages follow within a limit. Retries must push none beyond it.
func TestHangingChildIsDownInTimeForItsParent(t *testing.T) {
	t.Parallel()
	const forTheBus = 5 * time.Second
	for _, c := range withPairs {
		for _, timeout := range []time.Duration{time.Second, events.DefaultTimeout, 15 * time.Second, 30 * time.Second, 48 * time.Second, time.Minute} {
			took := slowest(t, c, func(*world) {}, hanging, timeoutOf(timeout))
			isLater := took > slowest(t, c, func(*world) {}, hanging, timeoutOf(timeout), withoutRetries)
			if limit := events.DefaultInterval + timeout + quiet.ChildLag; isLater && took+forTheBus > limit {
				t.Errorf("%s, timeout %v: the outage takes %v, and the parent covers for %v", c.name, timeout, took, limit)
			}
		}
	}
}
