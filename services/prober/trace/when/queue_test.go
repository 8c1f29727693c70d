package when

import (
	"fmt"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// endLatest ends the trace that started last, at once.
func (w *world) endLatest(found *events.Trace) {
	j := w.started[len(w.started)-1]
	delete(w.under, j)
	w.do(w.Done(j, found, w.now))
}

// pass lets time go by, in which no trace ends.
func (w *world) pass(d time.Duration) {
	w.now = w.now.Add(d)
	w.do(w.Tick(w.now))
}

// fail reports that the hosts with the numbers from first to last are unreached.
func (w *world) fail(first, last int) {
	for n := first; n <= last; n++ {
		w.result(runOf(n), down(n))
	}
}

func TestWhatFindsNoRoomIsDropped(t *testing.T) {
	w := newWorld()
	w.fail(0, maxJobs)
	if w.dropped != 1 {
		t.Errorf("%d of %d targets are dropped", w.dropped, maxJobs+1)
	}
	w = newWorld()
	for n := range maxSharing + 1 {
		w.result(runOf(n), down(0))
	}
	if w.dropped != 1 {
		t.Errorf("%d of %d checks with one target are dropped", w.dropped, maxSharing+1)
	}
	w.endLatest(broken)
	w.result(runOf(maxSharing+1), down(0)) // A trace that has ended has room for any number.
	w.expect(t, 1, maxSharing+1)
}

func TestARequestWaitsForHalfAMinute(t *testing.T) {
	w := newWorld()
	w.fail(0, maxRunning)
	for dropped, d := range []time.Duration{staleAfter, 1} {
		w.pass(d)
		if w.dropped != dropped {
			t.Errorf("%d are dropped after %v", w.dropped, w.now.Sub(noon))
		}
	}
}

func TestATraceServesFurtherChecksForTenSeconds(t *testing.T) {
	w := newWorld()
	w.fail(0, 0)
	w.endLatest(broken)
	w.pass(freshFor)
	w.result(runOf(1), down(0))
	w.expect(t, 1, 2)
	w.pass(1)
	w.result(runOf(2), down(0))
	w.expect(t, 2, 2)
}

func TestAFailedTraceServesNoOtherCheck(t *testing.T) {
	w := newWorld()
	w.fail(0, 0)
	w.endLatest(nil)
	w.result(runOf(1), down(0))
	w.expect(t, 2, 0)
}

func TestATraceMayFindNoRouterAtAll(t *testing.T) {
	w := newWorld()
	w.fail(0, 0)
	w.endLatest(&events.Trace{End: events.TraceSilent, Hops: make([]events.Hop, 3)})
	if len(w.published) != 1 || len(w.published[0].Hops) > 0 {
		t.Errorf("published %+v", w.published)
	}
}

func TestATraceIsPublishedAlthoughItsCheckHasGoneElsewhere(t *testing.T) {
	w := newWorld()
	w.fail(0, 0)
	w.result(runOf(0), &events.Probe{Elsewhere: true})
	w.endLatest(broken)
	w.expect(t, 1, 1)
}

func TestAnArbitersRequestThatWasDroppedIsTracedWhenTheCheckFails(t *testing.T) {
	w := healthy()
	w.network = broken
	w.fail(1, maxJobs)
	w.ask(runOf(0))
	w.result(runOf(0), down(0))
	if w.dropped != 2 {
		t.Errorf("%d requests found no room, want that of the arbiter and that of the result", w.dropped)
	}
}

// Hosts 0 and 1 had a trace before. Then four traces take all the room.
func TestTheOrderOfWaitingTraces(t *testing.T) {
	for _, c := range []struct {
		rule  string
		waits [][2]int // checks and their hosts
		first int
	}{
		{"of two repetitions, the older goes first", [][2]int{{0, 0}, {1, 1}}, 0},
		{"so it is with first traces", [][2]int{{8, 8}, {9, 9}}, 8},
		{"a repetition that a new check shares is a first trace", [][2]int{{0, 0}, {1, 1}, {9, 1}}, 1},
	} {
		w := newWorld()
		w.network = broken
		w.fail(0, 1)
		w.wait(time.Minute)
		w.fail(100, 100+maxRunning-1)
		w.started = nil
		for _, waits := range c.waits {
			w.result(runOf(waits[0]), down(waits[1]))
		}
		w.wait(time.Minute)
		if got := w.started[0].Address; got != up(c.first).Address {
			t.Errorf("%s: it is %v", c.rule, got)
		}
	}
}

func TestARepetitionRunsAlone(t *testing.T) {
	w := failing(2, cut)
	w.endLatest(cut)
	w.pass(10 * time.Second)
	w.expect(t, 2, 0) // It waits for the other trace.
	w.do(w.Done(w.started[0], broken, w.now))
	w.result(runOf(7), up(7))
	w.expect(t, 2, 1) // It rests, and no usual path is traced meanwhile.
	w.pass(rest)
	w.expect(t, 3, 1)
	w.result(runOf(7), up(7))
	w.fail(8, 8)
	w.expect(t, 3, 1) // Nothing starts beside it.
	w.endLatest(cut)
	w.expect(t, 4, 2)
}

func TestWhatIsPublishedAfterARepetition(t *testing.T) {
	refusedEarly := &events.Trace{End: events.TraceRefused}
	otherRouter := &events.Trace{End: events.TraceSilent, Hops: []events.Hop{{Address: up(99).Address}}}
	for _, c := range []struct {
		rule        string
		again, want *events.Trace
	}{
		{"the first trace, if it got further", &events.Trace{End: events.TraceSilent}, cut},
		{"the second, if it got as far", otherRouter, otherRouter},
		{"or if it has reached the host", refusedEarly, refusedEarly},
	} {
		w := failing(1, cut)
		w.endLatest(cut)
		w.pass(rest)
		w.endLatest(c.again)
		if got := w.published[0]; got.End != c.want.End || fmt.Sprint(got.Hops) != fmt.Sprint(c.want.Hops) {
			t.Errorf("%s: got %+v", c.rule, got)
		}
	}
}

func TestASilentRouterIsBelievedForAMinuteOrUntilItAnswers(t *testing.T) {
	// misses has a trace for host n miss the router, and reports whether it was repeated.
	misses := func(w *world, n int) (repeated bool) {
		before := len(w.published)
		w.fail(n, n)
		w.endLatest(cut)
		if len(w.published) > before {
			return false
		}
		w.pass(rest)
		w.endLatest(cut)
		return true
	}
	for _, c := range []struct {
		rule      string
		meanwhile func(*world)
		repeated  bool
	}{
		{"it is believed after a minute", func(w *world) { w.pass(missingFor) }, false},
		{"but not later", func(w *world) { w.pass(missingFor + 1) }, true},
		{"unless a repetition has missed it again", func(w *world) { w.pass(missingFor + 1); misses(w, 2) }, false},
		{"nor after it has answered", func(w *world) { w.fail(2, 2); w.endLatest(broken) }, true},
	} {
		w := knowing(3)
		misses(w, 0)
		c.meanwhile(w)
		if got := misses(w, 1); got != c.repeated {
			t.Errorf("%s: repeated is %v", c.rule, got)
		}
	}
}

func TestAUsualPathLeavesRoomForTheTracesOfAFault(t *testing.T) {
	for _, c := range []struct {
		rule    string
		prepare func(*world)
		starts  bool
	}{
		{"it starts beside two traces", func(w *world) { w.fail(1, 2) }, true},
		{"but not beside three", func(w *world) { w.fail(1, 3); w.pass(time.Minute) }, false},
		{"nor right after three", func(w *world) { w.fail(1, 3); w.endLatest(broken) }, false},
	} {
		w := newWorld()
		c.prepare(w)
		before := len(w.started)
		w.result(runOf(0), up(0))
		if got := len(w.started) > before; got != c.starts {
			t.Errorf("%s: got %v", c.rule, got)
		}
	}
}

func TestUsualPathsComeInABurstAndThenEveryFiveSeconds(t *testing.T) {
	w := newWorld()
	for n := range 21 {
		w.result(runOf(n), up(n))
		if len(w.under) > 0 {
			w.endLatest(whole)
		}
		w.pass(time.Second)
	}
	if got, want := fmt.Sprint(w.starts(noon)), "[0s 1s 2s 3s 4s 5s 6s 7s 8s 9s 10s 15s 20s]"; got != want {
		t.Errorf("traces after %s, want %s", got, want)
	}
}
