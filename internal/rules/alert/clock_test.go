package alert_test

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/rules/alert"
)

const year = 365 * 24 * time.Hour

// setClocks makes the clocks of some nodes wrong, and all others right.
func (w *world) setClocks(by time.Duration, nodes int) {
	for i, n := range w.nodes {
		if n.ahead, n.read = 0, (time.Time{}); i < nodes {
			n.ahead = by
		}
	}
	w.pass(time.Second, time.Second)
}

// withFastClocks runs a story for each way in which clocks are ahead. In it, right sets them right.
func withFastClocks(t *testing.T, story func(w *world, right func())) {
	t.Parallel()
	for name, c := range map[string]struct {
		by    time.Duration
		nodes int
	}{"one node by hours": {6 * time.Hour, 1}, "all by hours": {6 * time.Hour, 3}, "one by years": {3 * year, 1}, "all by years": {3 * year, 3}} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 1, alert.DefaultLimits)
			w.setClocks(c.by, c.nodes)
			story(w, func() { w.setClocks(0, 0) })
		})
	}
}

// An alert that a fast clock has dated ends with its resolve, and a firing that began later is no late copy.
func TestAlertOfAFastClockFiresAgain(t *testing.T) {
	withFastClocks(t, func(w *world, right func()) {
		r := fire("a")
		r.Starts = w.now
		w.accept(r)
		right()
		w.pass(5*time.Minute, 5*time.Second)
		w.accept(resolve("a"))
		w.accept(r)
		w.want(r, "opened closed")
		r.Starts = w.now
		w.accept(r)
		w.want(r, "opened closed opened")
		w.accept(resolve("a"))
		w.pass(5*time.Minute, 5*time.Second)
		w.accept(r) // After so long, the sender means it.
		w.want(r, "opened closed opened closed opened")
	})
}

// The log has its end for longer than the record lasts, whether or not an arbiter has read the log when the next firing comes.
func TestAlertFiresAfterItsRecordIsGone(t *testing.T) {
	for name, reading := range map[string]time.Duration{"read": time.Second, "unread": 0} {
		t.Run(name, func(t *testing.T) {
			withFastClocks(t, func(w *world, right func()) {
				w.accept(fire("a"))
				w.accept(resolve("a"))
				right()
				w.pass(time.Minute, 5*time.Second)
				clear(w.records)
				w.restart()
				w.pass(reading, time.Second)
				w.accept(fire("a"))
				w.pass(10*time.Second, time.Second)
				w.want(fire("a"), "opened closed opened")
			})
		})
	}
}

// It expires when its sender stops repeating it, and no sooner.
func TestAlertOfAFastClockExpires(t *testing.T) {
	withFastClocks(t, func(w *world, right func()) {
		r := fire("a")
		r.Expire = 10 * time.Minute
		w.accept(r)
		right()
		for range 3 {
			w.pass(8*time.Minute, 5*time.Second)
			w.accept(r)
		}
		w.want(r, "opened")
		w.pass(12*time.Minute, 5*time.Second)
		w.want(r, "opened removed")
	})
}

// The repetitions that a node in 1970 receives keep an alert open.
func TestAlertOfASlowClockLasts(t *testing.T) {
	t.Parallel()
	w, r := newWorld(t, 1, alert.DefaultLimits), fire("a")
	r.Expire = 10 * time.Minute
	w.setClocks(time.Unix(3600, 0).Sub(w.now), 1)
	for range 4 {
		w.accept(r)
		w.pass(8*time.Minute, 5*time.Second)
	}
	w.want(r, "opened")
}

// A write that has failed is tried again, although the clock was set back meanwhile.
func TestRetryAfterTheClockIsSetBack(t *testing.T) {
	withFastClocks(t, func(w *world, right func()) {
		w.lost = true
		w.accept(fire("a"))
		w.pass(10*time.Second, time.Second)
		right()
		w.lost = false
		w.pass(10*time.Second, time.Second)
		w.want(fire("a"), "opened")
	})
}

// acceptWithoutThirdNode sends a report of which the third node learns only later, from the record.
func (w *world) acceptWithoutThirdNode(r alert.Report) {
	w.nodes[2].cut = true
	w.send(w.nodes[0], r)
	w.nodes[2].cut = false
	w.pass(40*time.Second, time.Second)
}

// A record that is newer than a node's last report shows no wrong clock: the node has missed a report.
func TestMissedFiringIsNoWrongClock(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, alert.DefaultLimits)
	w.accept(resolve("a"))
	w.pass(15*time.Second, time.Second)
	w.acceptWithoutThirdNode(fire("a"))
	w.pass(5*time.Minute, time.Second)
	w.want(fire("a"), "opened")
}

func TestMissedResolveIsNoWrongClock(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1, alert.DefaultLimits)
	w.send(w.nodes[0], fire("a"))
	w.send(w.nodes[1], fire("a"))
	w.pass(15*time.Second, time.Second)
	w.acceptWithoutThirdNode(resolve("a"))
	w.pass(5*time.Minute, time.Second)
	w.want(fire("a"), "opened closed")
}

// A resolve ends an alert that a fast clock has dated, also if it comes before the arbiters have read the record.
func TestResolveOfAFastClocksAlertAfterARestart(t *testing.T) {
	withFastClocks(t, func(w *world, right func()) {
		w.accept(fire("a"))
		right()
		w.pass(time.Minute, 5*time.Second)
		w.restart()
		w.accept(resolve("a"))
		w.pass(time.Minute, time.Second)
		w.want(fire("a"), "opened closed")
	})
}

// "amtool alert add --end" dates the start of an alert at its end. A sender whose clock was set right does much the same.
func TestAResolveEndsAFiringFromTheFuture(t *testing.T) {
	t.Parallel()
	for _, ahead := range []time.Duration{30 * time.Second, 2 * time.Minute, year} {
		for _, delay := range []time.Duration{time.Second, 5 * time.Minute} {
			w, r, end := newWorld(t, 1, alert.DefaultLimits), fire("a"), resolve("a")
			r.Starts = w.now.Add(ahead)
			end.Starts = w.now.Add(-10 * time.Second)
			end.Ends = end.Starts
			w.accept(r)
			w.pass(delay, time.Second)
			w.accept(r)
			w.accept(end)
			w.want(r, "opened closed")
			w.accept(r) // Another node gets both later.
			w.accept(end)
			w.wantHosts("", 2)
			r.Starts = w.now.Add(ahead)
			w.accept(r)
			w.accept(end) // It was about the first firing.
			w.wantHosts("db1", 3)
		}
	}
}

func TestWhichReportsNeedALaterTime(t *testing.T) {
	t.Parallel()
	restarted := fire("a")
	restarted.Starts = start
	for rule, c := range map[string]struct {
		report alert.Report
		before time.Duration // the firing that the book has
		want   bool
	}{
		"a later resolve":                    {resolve("a"), -1, false},
		"a resolve at the same time":         {resolve("a"), 0, true},
		"an earlier warning":                 {warn("a"), time.Second, true},
		"an earlier firing with other times": {restarted, time.Second, true},
		"an earlier repetition":              {fire("a"), moment.Skew, false},
		"a repetition from a wrong clock":    {fire("a"), moment.Skew + 1, true},
		"an unknown alert":                   {resolve("b"), time.Hour, false},
	} {
		a := newArbiter(t, small)
		a.commit(fire("a"))
		c.report.Received = a.now.Add(-c.before)
		after, isBehind := a.Behind([]alert.Report{c.report}, a.now)[c.report.ID()]
		if isBehind != c.want || isBehind && !after.Equal(a.now) {
			t.Errorf("%s: behind %t, after %v", rule, isBehind, after)
		}
	}
}

// A clock that was ahead has dated a resolve. So no time passes in the record, and only the arbiter knows whether a firing is a late copy.
func TestAFiringAfterTheResolveOfAFastClock(t *testing.T) {
	t.Parallel()
	for rule, c := range map[string]struct {
		began, comes time.Duration // after the arbiter has heard the resolve
		isLate       bool
	}{
		"it began over a minute before":   {-time.Minute - 1, time.Second, true},
		"it began within that minute":     {-time.Minute, time.Second, false},
		"it comes within four minutes":    {-time.Hour, 4*time.Minute - 1, true},
		"it comes after the four minutes": {-time.Hour, 4 * time.Minute, false},
	} {
		a, fast, r := newArbiter(t, small), newArbiter(t, small), fire("a")
		fast.now = start.Add(year)
		a.Stored(fast.take(resolve("a"))[0], 1, start)
		r.Starts = start.Add(c.began)
		r.Received = start.Add(c.comes)
		want := fast.now
		if !c.isLate {
			want = want.Add(4 * time.Minute)
		}
		if got := a.Behind([]alert.Report{r}, r.Received)[r.ID()]; !got.Equal(want) {
			t.Errorf("%s: its place is %v after the resolve", rule, got.Sub(fast.now))
		}
	}
}

// After a restart, an arbiter may read the record only after it has taken the report.
func TestAReportOfAnUnknownAlertGetsItsPlaceWithinAMinute(t *testing.T) {
	t.Parallel()
	fast := newArbiter(t, small)
	fast.now = start.Add(year)
	record := fast.take(fire("a"))[0]
	for after, open := range map[time.Duration]int{time.Minute: 0, time.Minute + 1: 1} {
		a := newArbiter(t, small)
		a.take(resolve("a"))
		a.Stored(record, 1, a.now.Add(after))
		if got := a.Summary(a.now).Open; got != open {
			t.Errorf("read after %v: %d are open", after, got)
		}
	}
}

// A repetition that a slow clock has dated long ago is not the last mark of its record, but the arbiter has just heard it.
func TestOnlyAFiringPutsOffTheExpiry(t *testing.T) {
	t.Parallel()
	for action, after := range map[alert.Action]time.Duration{alert.Fire: time.Minute, alert.Acknowledge: 30 * time.Second} {
		a, r := newArbiter(t, small), expiring("a", time.Minute)
		a.commit(r)
		a.pass(30 * time.Second)
		r.Action = action
		r.Node = "a"
		r.Received = start.Add(-time.Hour)
		a.Take([]alert.Report{r}, true, a.now)
		a.work()
		a.pass(after - 1)
		a.wantPassing("removed", 0)
		a.pass(1)
		a.wantPassing("removed", 1)
	}
}
