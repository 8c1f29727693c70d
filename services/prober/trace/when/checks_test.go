package when

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestARunWithoutAnAddressKeepsTheTarget(t *testing.T) {
	for _, p := range []*events.Probe{nil, {}} {
		w := healthy()
		w.result(runOf(0), p)
		w.ask(runOf(0))
		w.expect(t, 1, 0)
	}
}

func TestEachEditOfACheckEndsItsTarget(t *testing.T) {
	before := runOf(0)
	before.Args = []string{"-p", "80"}
	for name, edit := range map[string]func(*events.Run){
		"another plugin":                  func(r *events.Run) { r.Plugin = "ssh" },
		"another argument":                func(r *events.Run) { r.Args = []string{"-p", "81"} },
		"the same text in other portions": func(r *events.Run) { r.Args = []string{"-p8", "0"} },
	} {
		t.Run(name, func(t *testing.T) {
			w, after := healthy(), before
			edit(&after)
			w.result(before, up(0))
			w.ask(after)
			w.expect(t, 0, 0)
		})
	}
}

func TestARequestForAnUnknownCheckWaitsFiveMinutesForItsResult(t *testing.T) {
	for after, traces := range map[time.Duration]int{calmAfter - 1: 1, calmAfter: 0} {
		w := healthy()
		w.ask(runOf(1))
		w.pass(after)
		w.result(runOf(1), up(0))
		w.expect(t, traces, 0)
	}
}

func TestOneRequestGetsOneTrace(t *testing.T) {
	w := healthy()
	w.ask(runOf(1))
	for range 3 {
		w.result(runOf(1), up(0))
		w.wait(time.Minute)
	}
	w.expect(t, 1, 1)
}

func TestAFaultIsNewIfTheLatestTraceDoesntShowIt(t *testing.T) {
	for name, results := range map[string][]*events.Probe{
		"a run has reached the host since": {up(0), down(0)},
		"the host has another address":     {down(1)},
	} {
		t.Run(name, func(t *testing.T) {
			w := healthy()
			w.ask(runOf(0))
			w.endLatest(broken)
			for _, p := range results {
				w.result(runOf(0), p)
			}
			w.expect(t, 2, 1)
		})
	}
}

func TestEachResultKeepsItsCheckKnown(t *testing.T) {
	w := healthy()
	w.result(runOf(0), up(0))
	w.pass(forgetAfter)
	w.result(runOf(1), nil)
	w.ask(runOf(0))
	w.expect(t, 1, 0)
}

func TestWhatHasNoResultForTwoDaysIsForgottenWithinAnHour(t *testing.T) {
	for _, c := range []struct {
		rule   string
		others []time.Duration // when another check has results
		want   int
	}{
		{"it is kept until then", []time.Duration{forgetAfter}, 1},
		{"and no longer", []time.Duration{forgetAfter + 1}, 0},
		{"the node looks once an hour", []time.Duration{forgetAfter, forgetAfter + sweepEvery - 1}, 1},
		{"and then again", []time.Duration{forgetAfter, forgetAfter + sweepEvery}, 0},
	} {
		w := healthy()
		for _, after := range c.others {
			w.Result(runOf(1), nil, noon.Add(after))
		}
		if len(w.checks) != c.want || len(w.paths) != c.want {
			t.Errorf("%s: %d checks and %d paths", c.rule, len(w.checks), len(w.paths))
		}
	}
}
