package trouble_test

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/rules/troublecode"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

var (
	keepsDying = problem.New(problem.NodeKeepsDying, events.Problem{Text: "it keeps dying"})

	fraDies   = trouble.Answered{All: []events.Health{{Node: "fra", Problems: []events.Problem{keepsDying}}, {Node: "fra"}, {Node: "nyc"}}}
	fraIsDown = trouble.Answered{All: []events.Health{{Node: "nyc"}}}
	fraIsWell = trouble.Answered{All: []events.Health{{Node: "fra", Problems: []events.Problem{{Code: "other", Text: "x"}}}, {Node: "nyc"}}}
)

// answers gives all arbiters the same answers for two minutes.
func answers(w *world, in trouble.Answered) {
	for range 4 {
		w.pass(30 * time.Second)
		w.all(in)
		w.flow()
	}
}

func TestANodeThatKeepsDyingIsReportedOnce(t *testing.T) {
	w := newWorld(t, 3)
	there(w)
	answers(w, fraIsWell)
	w.wantLog()
	w.all(fraDies)
	w.flow()
	w.wantLog("began crashes fra") // at once
	if got := w.log[0]; got.Reason != "node fra: it keeps dying" || !troublecode.Quotes(got, keepsDying) {
		t.Errorf("said %+v", got)
	}
	answers(w, fraIsDown) // That doesn't make it stable.
	for _, a := range w.arbiters {
		a.boot()
	}
	there(w)
	answers(w, fraDies)
	w.wantLog("began crashes fra")
	answers(w, fraIsWell)
	w.wantLog("began crashes fra", "ended crashes fra")
	answers(w, fraDies)
	w.wantLog("began crashes fra", "ended crashes fra", "began crashes fra")
}

func TestOldAnswersAboutCrashesDecideNothing(t *testing.T) {
	w := newWorld(t, 2)
	there(w)
	answers(w, fraDies)
	for range 2 { // The other arbiter still has an answer with the problem.
		w.arbiters[0].give(fraIsWell)
		w.pass(time.Hour)
	}
	w.wantLog("began crashes fra", "ended crashes fra")
	w.arbiters[1].give(fraDies)
	w.pass(time.Second)
	w.arbiters[0].give(fraIsWell) // It was under way.
	w.pass(time.Hour)
	w.wantLog("began crashes fra", "ended crashes fra", "began crashes fra")
}

func TestCrashesOfARemovedNodeEnd(t *testing.T) {
	w := newWorld(t, 1)
	there(w)
	w.all(full("", false))
	answers(w, fraDies)
	w.all(trouble.Members{Here: map[string]string{"nyc": "nyc:2929"}, Listed: []string{"nyc:2929"}})
	w.pass(time.Hour)
	w.wantLog("began crashes fra", "ended crashes fra")
	if !w.log[1].Retired {
		t.Errorf("said %+v", w.log[1])
	}
}
