package trouble_test

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

// answer reports to all arbiters every second, for this long, that there is a majority, and which members answer.
func answer(w *world, long time.Duration, listed []string, here map[string]string) {
	for range int(long / time.Second) {
		there(w)
		w.all(trouble.Members{Here: here, Listed: listed})
		w.pass(time.Second)
	}
}

var lists = []string{"a:2929", "b:2929"}

// TestBusOnly: a node that only runs a member of the bus is reported missing when it no longer answers.
func TestBusOnly(t *testing.T) {
	w := newWorld(t, 2)
	answer(w, 20*time.Second, lists, map[string]string{"a": "a:2929", "b": "b:2929"})
	answer(w, 50*time.Second, lists, map[string]string{"a": "a:2929"})
	w.wantLog()
	answer(w, 30*time.Second, lists, map[string]string{"a": "a:2929"})
	w.wantLog("began node b")
	answer(w, 20*time.Second, lists, map[string]string{"a": "a:2929", "b": "b:2929"})
	w.wantLog("began node b", "ended node b")
}

// TestTakenAway: a node that was removed from all lists isn't missing any more. It is reported as retired, not as back.
func TestTakenAway(t *testing.T) {
	w := newWorld(t, 1)
	answer(w, 20*time.Second, lists, map[string]string{"a": "a:2929", "b": "b:2929"})
	answer(w, 90*time.Second, lists, map[string]string{"a": "a:2929"})
	w.wantLog("began node b")
	answer(w, time.Minute, lists[:1], map[string]string{"a": "a:2929"})
	w.wantLog("began node b", "ended node b")
	if last := w.log[len(w.log)-1]; !last.Retired {
		t.Errorf("%+v", last)
	}
	if known := trouble.Known(w.arbiters[0].state); len(known) != 1 || known["a"] == "" {
		t.Errorf("known: %v", known)
	}
	// A node that is removed before it was reported missing is never reported missing.
	answer(w, 20*time.Second, lists, map[string]string{"a": "a:2929", "b": "b:2929"})
	answer(w, 3*time.Minute, lists[:1], map[string]string{"a": "a:2929"})
	w.wantLog("began node b", "ended node b")
}

// TestNeverSeen: a node that was known before this arbiter started, and doesn't report, is reported missing.
func TestNeverSeen(t *testing.T) {
	w := newWorld(t, 1)
	w.all(trouble.Expected{Nodes: map[string]string{"a": "a:2929", "b": "b:2929"}})
	answer(w, 30*time.Second, lists, map[string]string{"a": "a:2929"})
	w.wantLog()
	answer(w, time.Minute, lists, map[string]string{"a": "a:2929"})
	w.wantLog("began node b")
}

// TestForgottenByHand: if a node was removed according to the log, it isn't reported missing again until it has been up again.
func TestForgottenByHand(t *testing.T) {
	w := newWorld(t, 2)
	here := map[string]string{"a": "a:2929"}
	answer(w, 20*time.Second, lists, map[string]string{"a": "a:2929", "b": "b:2929"})
	answer(w, 90*time.Second, lists, here)
	w.wantLog("began node b")
	forgotten := w.log[0]
	forgotten.Event, forgotten.Step, forgotten.Retired, forgotten.Time = events.Ended, 2, true, w.now
	forgotten.ID = events.TroubleEventID(forgotten.Trouble, 2)
	w.log = append(w.log, forgotten)
	w.all(trouble.Committed{Trouble: &forgotten, Seq: 2})
	answer(w, time.Hour, lists, here)
	w.wantLog("began node b", "ended node b")
	answer(w, 20*time.Second, lists, map[string]string{"a": "a:2929", "b": "b:2929"})
	answer(w, 2*time.Minute, lists, here)
	w.wantLog("began node b", "ended node b", "began node b")
}

// renamed reports to all arbiters, for this long, that a node is up under another name.
func renamed(w *world, long time.Duration, old string, until time.Time, here map[string]string) {
	for range int(long / time.Second) {
		there(w)
		w.all(trouble.Members{Here: here, Listed: lists, Former: map[string]time.Time{old: until}})
		w.pass(time.Second)
	}
}

// TestRenamed: a node that comes back with its data folder under another name isn't reported missing under the old one. If it
// was, that trouble ends. When another node gets the old name, it is reported missing like any other.
func TestRenamed(t *testing.T) {
	here := map[string]string{"a": "a:2929", "c": "b:2929"}
	w := newWorld(t, 2)
	answer(w, 20*time.Second, lists, map[string]string{"a": "a:2929", "b": "b:2929"})
	renamed(w, time.Hour, "b", w.now, here)
	w.wantLog()
	if known := trouble.Known(w.arbiters[0].state); len(known) != 2 {
		t.Errorf("known: %v, want a and c", known)
	}

	w = newWorld(t, 2)
	w.all(trouble.Expected{Nodes: map[string]string{"b": "b:2929"}})
	answer(w, 90*time.Second, lists, map[string]string{"a": "a:2929"})
	w.wantLog("began node b")
	given := w.now
	renamed(w, time.Minute, "b", given, here)
	w.wantLog("began node b", "ended node b")
	if last := w.log[len(w.log)-1]; !last.Retired || last.Reason != "node b was renamed: its data folder is in use under another name" {
		t.Errorf("%+v", last)
	}
	answer(w, 2*time.Minute, lists, map[string]string{"a": "a:2929", "b": "b:2929", "c": "c:2929"})
	renamed(w, 2*time.Minute, "b", given, here)
	w.wantLog("began node b", "ended node b", "began node b")
}

// TestProber: a node that only runs plugins, and connects to the members as a client, is reported missing as a prober.
func TestProber(t *testing.T) {
	w := newWorld(t, 1)
	for range 20 {
		w.all(trouble.NodePresent{Node: "a"})
		w.all(trouble.NodePresent{Node: "far"})
		answer(w, time.Second, lists[:1], map[string]string{"a": "a:2929"})
	}
	w.all(trouble.NodeGone{Node: "far"})
	w.all(trouble.NodeGone{Node: "a"})
	answer(w, 2*time.Minute, lists[:1], map[string]string{"b": ""})
	w.wantLog("began node a", "began node far")
	if w.log[0].Prober || !w.log[1].Prober {
		t.Errorf("a is a remote prober: %v, far is one: %v; want only far", w.log[0].Prober, w.log[1].Prober)
	}
}

// An arbiter that stood still first finds all nodes silent. Its own pause doesn't count for their grace.
func TestPausedArbiter(t *testing.T) {
	w := newWorld(t, 1)
	there(w)
	w.pass(time.Minute, nodesUp(w, "fra", "nyc"))
	w.now = w.now.Add(90 * time.Second)
	w.all(trouble.NodeGone{Node: "fra"})
	w.all(trouble.NodeGone{Node: "nyc"})
	w.pass(5 * time.Second)
	w.pass(40*time.Second, nodesUp(w, "fra"))
	w.wantLog()
	w.pass(10*time.Second, nodesUp(w, "fra"))
	w.wantLog("began node nyc")
}
