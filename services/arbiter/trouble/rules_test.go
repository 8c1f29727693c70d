package trouble_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

func there(w *world) { w.all(trouble.Majority{There: true}) }

// nodesUp returns a function that reports these nodes as up to every arbiter.
func nodesUp(w *world, nodes ...string) func() {
	return func() {
		for _, n := range nodes {
			w.all(trouble.NodePresent{Node: n})
		}
	}
}

// TestBlindTogether: checks that become blind within one grace are reported in one event, by one arbiter.
func TestBlindTogether(t *testing.T) {
	w := newWorld(t, 3)
	there(w)
	w.pass(time.Minute)
	w.all(blind("a"))
	w.pass(20 * time.Second)
	w.all(blind("b"))
	w.pass(9 * time.Second)
	w.wantLog()
	w.pass(time.Second)
	w.wantLog("began blind 2")
	if b := w.log[0]; !b.Began.Equal(start.Add(time.Minute)) || b.Checks[1].Host != "b" ||
		b.Reason != "too few nodes can run 2 checks, such as a/ssh: only fra can run this check; 2 sites needed" {
		t.Errorf("said %+v", b)
	}
	if p := trouble.Presumed(w.arbiters[0].state); len(p) > 0 {
		t.Errorf("presumed are %v, which are known", p)
	}
	w.all(notBlind("a"))
	w.pass(time.Hour)
	w.wantLog("began blind 2")
	w.all(notBlind("b"))
	w.pass(29 * time.Second)
	w.all(blind("a")) // Within the grace it belongs to the same trouble.
	w.pass(time.Second)
	w.all(notBlind("a"))
	w.pass(29 * time.Second)
	w.wantLog("began blind 2")
	w.pass(time.Second)
	w.wantLog("began blind 2", "ended blind")
}

// TestBlindForAMoment: a problem that ends within the grace is not reported.
func TestBlindForAMoment(t *testing.T) {
	w := newWorld(t, 1)
	there(w)
	for range 20 {
		w.all(blind("a"))
		w.pass(29 * time.Second)
		w.all(notBlind("a"))
	}
	w.pass(time.Hour)
	w.wantLog()
}

// TestBlindGrows: further blind checks are reported after the grace, at most every ten minutes, together with all others that
// are blind then.
func TestBlindGrows(t *testing.T) {
	w := newWorld(t, 2)
	there(w)
	w.all(blind("a"))
	w.pass(30 * time.Second)
	w.all(blind("b"))
	w.pass(9 * time.Minute)
	w.wantLog("began blind 1")
	w.all(blind("c"))
	w.pass(time.Minute)
	w.wantLog("began blind 1", "grew blind 3")
	w.pass(time.Hour)
	w.all(blind("d"))
	w.pass(29 * time.Second)
	w.wantLog("began blind 1", "grew blind 3")
	w.pass(time.Second)
	w.wantLog("began blind 1", "grew blind 3", "grew blind 4")
	w.pass(24 * time.Hour)
	w.wantLog("began blind 1", "grew blind 3", "grew blind 4")
}

// TestBlindAcrossRestarts: an arbiter that starts neither reports an open trouble again nor ends it before it has received
// results.
func TestBlindAcrossRestarts(t *testing.T) {
	w := newWorld(t, 1)
	there(w)
	w.all(blind("a"))
	w.all(blind("b"))
	w.pass(time.Minute)
	w.wantLog("began blind 2")
	a := w.arbiters[0]
	for range 3 {
		a.boot()
		there(w)
		w.pass(10 * time.Minute) // The checks' intervals are long, so nothing is known of them yet.
		w.all(blind("a"))
		w.pass(10 * time.Minute)
		w.wantLog("began blind 2")
		if p := trouble.Presumed(a.state); len(p) != 1 || p[0].Host != "b" {
			t.Fatalf("presumed are %v", p)
		}
	}
	w.all(notBlind("b"))
	w.pass(time.Hour)
	w.wantLog("began blind 2")
	w.all(trouble.Configured{}) // a is no longer configured.
	w.pass(time.Minute)
	w.wantLog("began blind 2", "ended blind")
	w.all(blind("b"))
	a.boot()
	there(w)
	w.pass(time.Hour)
	w.wantLog("began blind 2", "ended blind")
}

// TestEndedByAnother: checks of a trouble that another arbiter has ended are no longer presumed blind.
func TestEndedByAnother(t *testing.T) {
	w := newWorld(t, 2)
	there(w)
	w.all(blind("a"))
	w.pass(time.Minute)
	w.arbiters[0].boot()
	if p := trouble.Presumed(w.arbiters[0].state); len(p) != 1 {
		t.Fatalf("presumed are %v", p)
	}
	w.arbiters[1].give(notBlind("a"))
	w.pass(time.Minute)
	w.wantLog("began blind 1", "ended blind")
	if p := trouble.Presumed(w.arbiters[0].state); len(p) > 0 {
		t.Fatalf("presumed are %v, after the end", p)
	}
}

// TestManyBlind: blind checks beyond the limit of an event are counted, and are not reported again.
func TestManyBlind(t *testing.T) {
	w := newWorld(t, 1)
	there(w)
	for i := range events.MaxBlindListed + 50 {
		w.all(blind(fmt.Sprintf("h%03d", i)))
	}
	w.pass(24 * time.Hour)
	w.wantLog("began blind 250")
	w.all(blind("one-more"))
	w.pass(time.Hour)
	w.wantLog("began blind 250", "grew blind 251")
}

// TestNode: a node that is silent for a minute is reported. When it has been back for ten seconds, the trouble ends.
func TestNode(t *testing.T) {
	w := newWorld(t, 3)
	there(w)
	w.pass(time.Minute, nodesUp(w, "fra", "nyc"))
	lost := w.now
	w.pass(5*time.Second, nodesUp(w, "fra"))
	w.all(trouble.NodeGone{Node: "nyc"})
	w.pass(53*time.Second, nodesUp(w, "fra"))
	w.wantLog()
	w.pass(2*time.Second, nodesUp(w, "fra"))
	w.wantLog("began node nyc")
	if b := w.log[0]; lost.Sub(b.Began) > time.Second || !strings.HasPrefix(b.Reason, "node nyc is down: no message from it since 2026-03-01 03:0") {
		t.Errorf("said %+v", b)
	}
	w.pass(8*time.Second, nodesUp(w, "fra", "nyc"))
	w.all(trouble.NodeGone{Node: "nyc"})
	w.pass(time.Hour, nodesUp(w, "fra"))
	w.wantLog("began node nyc")
	for _, a := range w.arbiters { // The log says which node is missing.
		a.boot()
	}
	there(w)
	w.pass(time.Hour, nodesUp(w, "fra"))
	w.wantLog("began node nyc")
	w.pass(12*time.Second, nodesUp(w, "fra", "nyc"))
	w.wantLog("began node nyc", "ended node nyc")
	if e := w.log[1]; !strings.HasPrefix(e.Reason, "node nyc is up again, after 2 h") {
		t.Errorf("said %+v", e)
	}
}

// TestNodeGoneElsewhereFirst: if a silent node isn't missing yet for one arbiter, that arbiter doesn't end the trouble that
// another one has just begun. If it still receives messages from the node, it does so after a while.
func TestNodeGoneElsewhereFirst(t *testing.T) {
	w := newWorld(t, 2)
	there(w)
	w.pass(time.Minute, nodesUp(w, "nyc"))
	w.arbiters[0].give(trouble.NodeGone{Node: "nyc"})
	w.pass(62 * time.Second)
	w.wantLog("began node nyc")
	w.arbiters[1].give(trouble.NodeGone{Node: "nyc"})
	w.pass(time.Minute)
	w.wantLog("began node nyc")
	w.pass(12*time.Second, nodesUp(w, "nyc"))
	w.wantLog("began node nyc", "ended node nyc")

	w.arbiters[0].give(trouble.NodeGone{Node: "nyc"})
	nycUp := func() { w.arbiters[1].give(trouble.NodePresent{Node: "nyc"}) }
	w.pass(62*time.Second, nycUp)
	w.wantLog("began node nyc", "ended node nyc", "began node nyc")
	w.pass(20*time.Second, nycUp)
	w.wantLog("began node nyc", "ended node nyc", "began node nyc", "ended node nyc")
}

// TestNodeAway: an absence of less than a minute isn't reported, nor is a restart, which begins with a goodbye. A node that
// doesn't come back is.
func TestNodeAway(t *testing.T) {
	w := newWorld(t, 1)
	there(w)
	for range 10 {
		w.pass(2*time.Second, nodesUp(w, "nyc"))
		w.all(trouble.NodeGone{Node: "nyc"})
		w.pass(58 * time.Second)
	}
	w.pass(time.Second, nodesUp(w, "nyc"))
	w.all(trouble.NodeGone{Node: "nyc", Goodbye: true})
	w.pass(5 * time.Minute)
	w.all(trouble.NodeGone{Node: "nyc", Goodbye: true}) // It says goodbye twice.
	w.pass(4*time.Minute + 59*time.Second)
	w.wantLog()
	w.pass(time.Second)
	w.wantLog("began node nyc")
	if want := "node nyc was stopped at "; !strings.HasPrefix(w.log[0].Reason, want) {
		t.Errorf("said %q, want %q…", w.log[0].Reason, want)
	}
}

// TestMajority: an absence of 45 s is published again and again. When the majority is back, one of the arbiters writes the
// absence to the log and ends it.
func TestMajority(t *testing.T) {
	w := newWorld(t, 3)
	there(w)
	w.pass(time.Minute, nodesUp(w, "fra", "nyc"))
	w.all(trouble.Majority{})
	w.all(trouble.NodeGone{Node: "nyc"})
	w.pass(44 * time.Second)
	there(w)
	w.pass(time.Minute, nodesUp(w, "fra", "nyc"))
	w.wantLog()

	w.all(trouble.Majority{Why: "2 of 3 members away"})
	w.all(trouble.NodeGone{Node: "nyc"})
	away := w.now
	w.pass(44 * time.Second)
	for _, a := range w.arbiters {
		if len(a.said) > 0 {
			t.Fatalf("said %+v", a.said[0])
		}
	}
	w.pass(11 * time.Second)
	for _, a := range w.arbiters {
		if len(a.said) != 3 || a.said[0].ID != a.said[2].ID || !a.said[2].Began.Equal(away) || a.said[2].Reason !=
			a.name+" has not been able to commit anything for 55 s: "+
				"2 of 3 members away; no message from nyc" {
			t.Fatalf("said %d times, last %+v", len(a.said), a.said[len(a.said)-1])
		}
	}
	there(w)
	w.pass(9*time.Second, nodesUp(w, "fra"))
	w.wantLog()
	w.pass(time.Second, nodesUp(w, "fra"))
	w.wantLog("began majority", "ended majority")
	if got := w.log[1].Reason; !strings.HasPrefix(got, "there is a majority again, after ") {
		t.Errorf("its end says %q", got)
	}
	if first := w.arbiters[0].said[2]; w.log[0].ID != first.ID || w.log[0].By != "a0" {
		t.Errorf("on record is %+v, said was %+v", w.log[0], first)
	}
	w.pass(45*time.Second, nodesUp(w, "fra"))
	w.wantLog("began majority", "ended majority")
	w.pass(6*time.Second, nodesUp(w, "fra")) // The node has been missing for longer, but not while there was a majority.
	w.wantLog("began majority", "ended majority", "began node nyc")
	w.all(trouble.Majority{}) // The next absence can be published.
	w.pass(time.Minute)
	there(w)
	w.pass(time.Minute, nodesUp(w, "fra"))
	w.wantLog("began majority", "ended majority", "began node nyc", "began majority", "ended majority")
}

// TestMajorityNotifiedInTime: the 45 s count from the loss of the majority, not from when the arbiter noticed it, and the mailers' own
// wait is part of them.
func TestMajorityNotifiedInTime(t *testing.T) {
	for late, want := range map[time.Duration]time.Duration{
		0: 45 * time.Second, 8 * time.Second: 37 * time.Second,
		time.Hour: 36 * time.Second, // The process was paused, and an election must still fit in.
	} {
		w := newWorld(t, 1)
		there(w)
		w.pass(time.Minute)
		noticed := w.now
		w.all(trouble.Majority{Late: late})
		w.pass(2 * time.Minute)
		if got := w.arbiters[0].notifyAt.Sub(noticed); got != want {
			t.Errorf("noticed %v late: the operators are notified %v after that, want %v", late, got, want)
		}
	}
}

// TestStarvedArbiterReportsNoMajority: only the time in which the arbiter runs counts as time without a majority.
func TestStarvedArbiterReportsNoMajority(t *testing.T) {
	for _, pause := range []time.Duration{time.Second, 10 * time.Minute} {
		w := newWorld(t, 1)
		a := w.arbiters[0]
		there(w)
		w.pass(time.Minute)
		w.all(trouble.Majority{})
		lost := w.now
		for w.now.Sub(lost) < 10*time.Minute {
			w.now = w.now.Add(pause)
			w.all(trouble.Tick{})
		}
		w.pass(44 * time.Second)
		if len(a.said) > 0 {
			t.Fatalf("with pauses of %v, it says %q", pause, a.said[0].Reason)
		}
		w.pass(time.Second)
		if len(a.said) != 1 || !a.said[0].Began.Equal(lost) {
			t.Errorf("after pauses of %v, it has run for 45 s and says %+v", pause, a.said)
		}
	}
}

// TestLostNodeListsItsChecks: the event names the checks that nobody runs now, as many as fit.
func TestLostNodeListsItsChecks(t *testing.T) {
	w := newWorld(t, 1)
	trouble.AskNotMonitored(w.arbiters[0].state, func(node string) []events.Check {
		return slices.Repeat([]events.Check{{Host: node, Test: "ssh"}}, events.MaxBlindListed+1)
	})
	there(w)
	w.pass(time.Minute, nodesUp(w, "fra", "office"))
	w.all(trouble.NodeGone{Node: "office"})
	w.pass(2*time.Minute, nodesUp(w, "fra"))
	w.pass(time.Minute, nodesUp(w, "fra", "office"))
	w.wantLog("began node office", "ended node office")
	began, ended := w.log[0], w.log[1]
	if len(began.NotMonitored) != events.MaxBlindListed || began.NotMonitoredTotal != events.MaxBlindListed+1 || began.NotMonitored[0].Host != "office" {
		t.Errorf("it lists %d of %d checks", len(began.NotMonitored), began.NotMonitoredTotal)
	}
	if ended.NotMonitoredTotal > 0 {
		t.Error("the end lists checks")
	}
}

// TestMajorityNoticedLate: if an arbiter notices the return of the majority later than another one, it accepts the other's
// event, and writes none of its own.
func TestMajorityNoticedLate(t *testing.T) {
	w := newWorld(t, 2)
	there(w)
	w.pass(time.Minute)
	w.all(trouble.Majority{Why: "2 of 4 members away"})
	w.pass(time.Minute)
	w.arbiters[0].give(trouble.Majority{There: true})
	w.pass(20 * time.Second)
	w.wantLog("began majority", "ended majority")
	said := len(w.arbiters[1].said)
	w.pass(20 * time.Second)
	if more := len(w.arbiters[1].said) - said; more > 0 {
		t.Errorf("it was said %d times more after it had ended", more)
	}
	there(w)
	w.pass(time.Minute)
	w.wantLog("began majority", "ended majority")
	w.arbiters[1].give(trouble.Majority{Why: "1 of 4 members away"}) // Its own next absence is still published.
	w.pass(time.Minute)
	there(w)
	w.pass(time.Minute)
	w.wantLog("began majority", "ended majority", "began majority", "ended majority")
}

// TestMajorityAskedOften: the bus is asked every few seconds, and gives the same answer each time.
func TestMajorityAskedOften(t *testing.T) {
	w := newWorld(t, 1)
	w.pass(50*time.Second, func() { w.all(trouble.Majority{}) })
	if said := len(w.arbiters[0].said); said != 2 {
		t.Errorf("said %d times", said)
	}
	w.pass(15*time.Second, func() { there(w) })
	w.wantLog("began majority", "ended majority")
}

// TestMajorityOnRecord: while the log has an open absence of the majority, nothing is published. An earlier absence in the log
// isn't the one that was published now.
func TestMajorityOnRecord(t *testing.T) {
	w := newWorld(t, 2)
	a, b := w.arbiters[0], w.arbiters[1]
	w.pass(time.Minute)
	b.give(trouble.Majority{There: true})
	w.now = w.now.Add(10 * time.Second)
	b.give(trouble.Tick{})
	b.write(true, true) // The beginning is written, the end is not.
	b.proposals = nil
	w.wantLog("began majority")
	said := len(b.said)
	b.give(trouble.Majority{})
	w.pass(5 * time.Minute)
	if len(b.said) > said {
		t.Error("said although it is on record")
	}
	a.boot()
	there(w)
	w.pass(time.Minute)
	w.wantLog("began majority", "ended majority")

	w.now = w.now.Add(time.Hour)
	a.state = trouble.New("a0", trouble.DefaultRules()) // It has not read the log.
	a.give(trouble.Tick{})
	for range 600 {
		w.now = w.now.Add(100 * time.Millisecond)
		a.give(trouble.Tick{})
	}
	there(w)
	w.pass(time.Minute)
	w.wantLog("began majority", "ended majority", "began majority", "ended majority")
}

// TestMajorityNeverThere: an arbiter that starts without a majority publishes that, too.
func TestMajorityNeverThere(t *testing.T) {
	w := newWorld(t, 1)
	w.pass(46 * time.Second)
	if said := w.arbiters[0].said; len(said) != 1 || !strings.HasSuffix(said[0].Reason, "commit anything for 45 s: it reaches no majority of the nodes") {
		t.Fatalf("said %v", said)
	}
}

// TestMinority: an arbiter that was cut off believes that all other nodes are down, and all checks blind. When it is back it
// starts all graces again, and reports nothing of that.
func TestMinority(t *testing.T) {
	w := newWorld(t, 1)
	there(w)
	w.pass(time.Minute, nodesUp(w, "fra", "nyc", "sgp"))
	w.all(trouble.Majority{})
	w.all(trouble.NodeGone{Node: "nyc"})
	w.all(trouble.NodeGone{Node: "sgp"})
	w.all(blind("a"))
	w.pass(time.Hour, nodesUp(w, "fra"))
	there(w)
	w.pass(10*time.Second, nodesUp(w, "fra", "sgp"))
	w.all(notBlind("a"))
	w.pass(10*time.Second, nodesUp(w, "fra", "sgp", "nyc"))
	w.pass(time.Hour, nodesUp(w, "fra", "sgp", "nyc"))
	w.wantLog("began majority", "ended majority")
}

// TestShortElection: a short election doesn't make the graces start again.
func TestShortElection(t *testing.T) {
	w := newWorld(t, 1)
	there(w)
	w.all(blind("a"))
	w.pass(22 * time.Second)
	w.all(trouble.Majority{})
	w.pass(7 * time.Second)
	there(w)
	w.pass(time.Second)
	w.wantLog("began blind 1")
}

// TestNoLongerTrue: a proposal that failed is dropped if it is no longer true. If it is, there is a new one.
func TestNoLongerTrue(t *testing.T) {
	for _, again := range []bool{false, true} {
		w := newWorld(t, 1)
		a := w.arbiters[0]
		there(w)
		a.give(blind("a"))
		w.now = w.now.Add(30 * time.Second)
		a.give(trouble.Tick{})
		if len(a.proposals) != 1 {
			t.Fatal("nothing was proposed")
		}
		if !again {
			a.give(notBlind("a"))
		}
		a.give(trouble.ProposalFailed{Key: a.proposals[0].Trouble.TroubleKey, ID: "another"})
		w.now = w.now.Add(6 * time.Second)
		if a.give(trouble.Tick{}); len(a.proposals) != 1 {
			t.Fatalf("%d proposals are on their way", len(a.proposals))
		}
		a.write(false, false)
		if w.now = w.now.Add(4 * time.Second); len(a.proposals) > 0 {
			t.Fatal("proposed again at once")
		}
		if a.give(trouble.Tick{}); len(a.proposals) > 0 {
			t.Fatal("proposed again too soon")
		}
		w.wantLog()
		w.pass(time.Minute)
		if again {
			w.wantLog("began blind 1")
		} else {
			w.wantLog()
		}
	}
}

// TestForgottenLog: a trouble that the log has dropped because of its age is reported again if it lasts.
func TestForgottenLog(t *testing.T) {
	w := newWorld(t, 1)
	a := w.arbiters[0]
	there(w)
	a.give(blind("a"))
	w.pass(time.Minute)
	w.wantLog("began blind 1")
	w.log = nil
	a.give(notBlind("a"))
	w.now = w.now.Add(time.Minute)
	a.give(trouble.Tick{})
	d := a.proposals[0]
	a.proposals = nil
	a.give(trouble.ProposalFailed{Key: d.Trouble.TroubleKey, ID: d.Trouble.ID, Forgotten: true})
	w.pass(time.Minute)
	w.wantLog()
	a.give(blind("a"))
	w.pass(time.Minute)
	w.wantLog("began blind 1")
}

// TestDispute: two arbiters that disagree about a node for a week don't report that every minute.
func TestDispute(t *testing.T) {
	w := newWorld(t, 2)
	there(w)
	w.pass(time.Minute, nodesUp(w, "nyc"))
	w.arbiters[0].give(trouble.NodeGone{Node: "nyc"})
	see := func() { w.arbiters[1].give(trouble.NodePresent{Node: "nyc"}) }
	for range 7 * 24 * 60 {
		see()
		w.pass(time.Minute)
	}
	if n := len(w.log); n < 4 || n > 24 {
		t.Errorf("reported %d times in a week", n)
	}
	w.checkLog()
	w.all(trouble.NodePresent{Node: "nyc"}) // They agree, and then the node is down for all.
	for range 12 {
		nodesUp(w, "nyc")()
		w.pass(time.Hour)
	}
	n := len(w.log)
	if !slices.Contains([]events.TroubleEvent{events.Ended}, w.log[n-1].Event) {
		t.Fatalf("the last event is %s", w.log[n-1].Event)
	}
}

// TestEndedTooLate: if a node is silent again for a moment when another arbiter reports it back, that doesn't count as a
// contradiction.
func TestEndedTooLate(t *testing.T) {
	w := newWorld(t, 2)
	there(w)
	w.pass(time.Second, nodesUp(w, "nyc"))
	w.all(trouble.NodeGone{Node: "nyc"})
	w.pass(2 * time.Minute)
	w.all(trouble.NodePresent{Node: "nyc"})
	w.now = w.now.Add(9 * time.Second)
	w.arbiters[0].give(trouble.NodePresent{Node: "nyc"})
	w.arbiters[0].give(trouble.NodeGone{Node: "nyc"})
	w.pass(2 * time.Second)
	w.wantLog("began node nyc", "ended node nyc")
	w.all(trouble.NodeGone{Node: "nyc"})
	w.pass(time.Minute)
	w.wantLog("began node nyc", "ended node nyc", "began node nyc")
}

// TestOldNews: an older event of the log changes nothing.
func TestOldNews(t *testing.T) {
	w := newWorld(t, 1)
	a := w.arbiters[0]
	there(w)
	a.give(blind("a"))
	w.pass(time.Minute)
	a.give(notBlind("a"))
	w.pass(time.Minute)
	w.wantLog("began blind 1", "ended blind")
	a.give(trouble.Committed{Trouble: &w.log[0], Seq: 1})
	if len(a.open()) > 0 {
		t.Errorf("open are %q", a.open())
	}
}

// TestNewerEvent: an event that this version can't read only changes the sequence.
func TestNewerEvent(t *testing.T) {
	w := newWorld(t, 1)
	a := w.arbiters[0]
	there(w)
	a.give(blind("a"))
	w.pass(time.Minute)
	adopted := a.adopted
	a.give(trouble.Committed{Trouble: &w.log[0], Seq: 7})
	a.give(trouble.Committed{Trouble: &events.Trouble{TroubleKey: w.log[0].TroubleKey}, Seq: 8}) // the event has nothing else
	if a.adopted != adopted {
		t.Error("the same event was adopted twice")
	}
	a.give(notBlind("a"))
	w.now = w.now.Add(time.Minute)
	a.give(trouble.Tick{})
	if a.proposals[0].Last != 8 {
		t.Errorf("proposed after %d", a.proposals[0].Last)
	}
}

// TestMajorityRemembered: an arbiter that restarted before the majority was back remembers that it published the absence, and
// writes it to the log with the same id. It does so once, and not if another arbiter has written it.
func TestMajorityRemembered(t *testing.T) {
	w := newWorld(t, 2)
	a := w.arbiters[0]
	there(w)
	w.pass(time.Minute)
	w.all(trouble.Majority{Why: "2 of 3 members away"})
	w.pass(50 * time.Second)
	published := a.said[0]
	if trouble.Published(a.state) == nil || trouble.Published(a.state).ID != published.ID {
		t.Fatalf("published is %+v, the decision was %+v", trouble.Published(a.state), published)
	}
	w.arbiters = w.arbiters[:1]
	a.boot()
	a.give(trouble.Remembered{Trouble: published})
	a.said = nil
	w.pass(44 * time.Second)
	if len(a.said) > 0 {
		t.Fatal("said again at once")
	}
	w.pass(2 * time.Second)
	if len(a.said) != 1 || a.said[0].ID != published.ID || !a.said[0].Began.Equal(published.Began) {
		t.Fatalf("decided %+v, before that %+v", a.said, published)
	}
	a.boot()
	a.give(trouble.Remembered{Trouble: published})
	there(w)
	w.pass(9 * time.Second)
	w.wantLog()
	w.pass(time.Minute)
	w.wantLog("began majority", "ended majority")
	if w.log[0].ID != published.ID || !w.log[0].Began.Equal(published.Began) {
		t.Errorf("the log has %+v, published was %+v", w.log[0], published)
	}
	if trouble.Published(a.state) != nil {
		t.Error("what is on record still waits")
	}
	a.boot()
	a.give(trouble.Remembered{Trouble: published})
	there(w)
	w.pass(time.Minute)
	w.wantLog("began majority", "ended majority")

	a.state = trouble.New("a0", trouble.DefaultRules()) // The log, which could not be read, has the absence.
	a.give(trouble.Remembered{Trouble: published})
	a.reread()
	there(w)
	w.pass(time.Minute)
	w.wantLog("began majority", "ended majority")

	a.state = trouble.New("a0", trouble.DefaultRules())
	end, other := *published, *published
	end.Event, other.TroubleKey = events.Ended, events.TroubleKey{Kind: events.TroubleBlind}
	for _, in := range []*events.Trouble{&end, &other} { // Only the beginning of an absence is remembered.
		a.give(trouble.Remembered{Trouble: in})
		if trouble.Published(a.state) != nil {
			t.Errorf("remembered as an absence: %+v", in)
		}
	}
	w.pass(time.Minute) // An absence that was published since the start stays.
	before := *published
	before.Time, before.Began = w.now, w.now
	if a.give(trouble.Remembered{Trouble: &before}); trouble.Published(a.state) == nil || trouble.Published(a.state).ID == published.ID {
		t.Errorf("published is %+v", trouble.Published(a.state))
	}
}

// TestMajorityRememberedLater: an earlier absence in the log doesn't make the arbiter forget that it published a later one.
// While an absence is open in the log, nothing waits to be written.
func TestMajorityRememberedLater(t *testing.T) {
	w := newWorld(t, 1)
	a := w.arbiters[0]
	w.pass(time.Minute)
	there(w)
	w.pass(time.Minute)
	w.wantLog("began majority", "ended majority")
	w.pass(time.Hour)
	a.said = nil
	w.all(trouble.Majority{})
	w.pass(time.Minute)
	published := a.said[0]
	a.boot()
	a.give(trouble.Remembered{Trouble: published})
	there(w)
	w.now = w.now.Add(10 * time.Second)
	a.give(trouble.Tick{})
	a.write(true, true)
	a.proposals = nil
	w.wantLog("began majority", "ended majority", "began majority")
	a.boot()
	next := *published
	next.Time, next.Began = published.Time.Add(time.Hour), published.Began.Add(time.Hour)
	for _, in := range []*events.Trouble{published, &next} {
		a.give(trouble.Remembered{Trouble: in})
		if trouble.Published(a.state) != nil {
			t.Errorf("it waits although one is open: %+v", in)
		}
	}
	there(w)
	w.pass(time.Minute)
	w.wantLog("began majority", "ended majority", "began majority", "ended majority")
}
