package trouble_test

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

// repeat reports every second, for this long, that there is a majority, and that a answers with these facts.
func repeat(w *world, long time.Duration, in trouble.Members) {
	in.Here = map[string]string{"a": "a:2929"}
	in.Listed = lists
	for range int(long / time.Second) {
		there(w)
		w.all(in)
		w.pass(time.Second)
	}
}

// A node behind a cut isn't gone, nor is a remote prober that may be connected to it. When nobody reaches them any more, they are.
func TestCut(t *testing.T) {
	w := newWorld(t, 2)
	answer(w, 20*time.Second, lists, map[string]string{"a": "a:2929", "b": "b:2929"})
	for _, name := range []string{"b", "remote"} {
		w.all(trouble.NodePresent{Node: name})
		w.all(trouble.NodeGone{Node: name})
	}
	cut := trouble.Members{Hidden: []string{"b"}, Cut: "a and b can't reach each other"}
	repeat(w, 50*time.Second, cut)
	w.wantLog()
	repeat(w, time.Hour, cut)
	w.wantLog("began link")
	repeat(w, 30*time.Second, trouble.Members{})
	w.wantLog("began link", "ended link")
	repeat(w, time.Minute, trouble.Members{})
	w.wantLog("began link", "ended link", "began node b", "began node remote")
}

// A new node has some minutes to get its copies. An election doesn't end the trouble of a copy that stays behind.
func TestCopyStaysBehind(t *testing.T) {
	w := newWorld(t, 2)
	behind := trouble.Members{Behind: "the replica of OUTAGES on a is behind"}
	repeat(w, 9*time.Minute, behind)
	w.wantLog()
	repeat(w, 2*time.Minute, behind)
	repeat(w, 40*time.Second, trouble.Members{})
	repeat(w, time.Minute, behind)
	w.wantLog("began copy")
	repeat(w, 2*time.Minute, trouble.Members{})
	w.wantLog("began copy", "ended copy")
}

func TestANodeThatIsTooOldIsReportedOnce(t *testing.T) {
	old := func(urgent bool) trouble.Answered {
		p := problem.New(problem.NodeLacksFeatures, events.Problem{Text: "node nyc is too old", Urgent: urgent})
		return trouble.Answered{All: []events.Health{{Node: "nyc"}, {Node: "fra", Problems: []events.Problem{p}}}}
	}
	w := newWorld(t, 3)
	there(w)
	answers(w, old(false)) // It is a remote prober.
	w.wantLog()
	answers(w, old(true))
	w.wantLog("began upgrade")
	if got := w.log[0].Reason; got != "node nyc is too old" {
		t.Errorf("the reason is %q", got)
	}
	w.all(fraIsDown) // It misses one question.
	answers(w, old(true))
	w.wantLog("began upgrade")
	answers(w, fraIsWell)
	w.wantLog("began upgrade", "ended upgrade")
}
