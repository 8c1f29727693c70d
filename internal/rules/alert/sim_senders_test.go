package alert_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/alert"
	"github.com/dmonitor/dmonitor/internal/testrun"
)

// tool is a sender with three hosts. It knows nothing of dmonitor's rules, only what fires.
type tool struct {
	name   string
	faults map[string]fault // by host: those that fire
	tell   func(w *world, t *tool, changed fault)
}

func (t *tool) firing() (all []fault) {
	for _, host := range slices.Sorted(maps.Keys(t.faults)) {
		all = append(all, t.faults[host])
	}
	return all
}

// act lets a fault begin, end or go on, and says so.
func (t *tool) act(w *world) {
	n := w.rand.IntN(3)
	host := fmt.Sprint(t.name, n)
	f, fires := t.faults[host]
	switch {
	case !fires:
		f = fault{host: host, severity: "critical", starts: w.now}
		if n == 0 && t.name != "script" {
			f.severity = "warning"
		}
		t.faults[host] = f
	case w.rand.IntN(3) > 0:
		f.ends = w.now
		delete(t.faults, host)
	}
	t.tell(w, t, f)
}

func tellByWebhook(w *world, t *tool, changed fault) {
	other := changed
	other.ends = w.now
	if !changed.ends.IsZero() {
		other.ends = time.Time{}
	}
	w.must(w.deliver(w.webhook(append(t.firing(), changed)...)))
	if w.rand.IntN(2) == 0 { // One Prometheus of a pair misses a scrape, or a copy of a firing is late.
		w.pause()
		w.must(w.deliver(w.webhook(other)))
		w.pause()
		w.must(w.deliver(w.webhook(changed)))
	}
}

func tellAsGroup(format string) func(*world, *tool, fault) {
	return func(w *world, t *tool, _ fault) {
		firing := t.firing()
		if len(firing) > 1 && w.rand.IntN(4) == 0 {
			w.must(w.deliver(groupFormats[format](w, firing, len(firing)-1)))
			w.pause()
		}
		w.must(w.deliver(groupFormats[format](w, firing, len(firing))))
	}
}

func tellByScript(w *world, t *tool, changed fault) {
	switch {
	case changed.ends.IsZero():
		w.must(w.deliver(w.script(changed.host, "firing")))
	case len(t.faults) == 0:
		w.must(w.deliver(w.script("", "resolved")))
	default:
		w.must(w.deliver(w.script(changed.host, "resolved")))
	}
}

func (w *world) pause() {
	if w.faulty {
		w.disturb()
	}
	w.now = w.now.Add(time.Millisecond)
	w.pass(time.Duration([]int{0, 0, 1, 5, 15, 70}[w.rand.IntN(6)])*time.Second, time.Second)
}

// Seven minutes after the last request, each alert that still fires is open, and each resolved one has ended.
func TestSimulationFromTheSendersSide(t *testing.T) {
	testrun.Long(t, "plays many stories")
	t.Parallel()
	for seed := range *seeds {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { simulateSenders(t, seed) })
	}
}

func simulateSenders(t *testing.T, seed uint64) {
	w := newWorld(t, seed, alert.DefaultLimits)
	w.faulty, w.gaps = seed%4 > 0, seed%4 > 1
	tools := []*tool{
		{name: "hook", tell: tellByWebhook},
		{name: "duty", tell: tellAsGroup([]string{"PagerDuty", "PagerDuty with JSON"}[seed/4%2])},
		{name: "genie", tell: tellAsGroup("Opsgenie")},
		{name: "script", tell: tellByScript},
	}
	for _, tool := range tools {
		tool.faults = map[string]fault{}
	}
	for range 24 {
		w.now = w.now.Add(time.Millisecond)
		tools[w.rand.IntN(len(tools))].act(w)
		w.pause()
	}
	w.heal()
	w.nodes[seed%3].book = nil // for good, with its disk
	w.pass(7*time.Minute, 5*time.Second)
	var want []string
	for _, tool := range tools {
		for _, f := range tool.faults {
			want = append(want, f.host+map[string]string{"warning": "?"}[f.severity])
		}
	}
	slices.Sort(want)
	if got := w.openHosts(); !slices.Equal(got, want) {
		t.Errorf("open:  %s\nfires: %s", strings.Join(got, " "), strings.Join(want, " "))
	}
}
