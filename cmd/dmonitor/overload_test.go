package main

import (
	"reflect"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober"
)

// A node is overloaded if it is up and has dropped a run of a check that is still configured for it.
func TestOverloads(t *testing.T) {
	dropped := prober.Dropped + " (waited 1m1s)"
	catalog := events.Catalog{Checks: map[events.Check]events.Definition{
		up: {Run: events.Run{Check: up}}, down: {Run: events.Run{Check: down}, Nodes: []string{"nyc"}}, blind: {Run: events.Run{Check: blind}},
	}}
	var results []bus.Arrived
	add := func(node string, c events.Check, s events.Status, output string) {
		results = append(results, bus.Arrived{Node: node, Check: c, Status: s, Output: output})
	}
	add("tokyo", blind, events.Unknown, dropped)
	add("tokyo", up, events.OK, dropped) // the output of a plugin, not of the prober
	add("fra", up, events.OK, "OK")
	add("fra", blind, events.Unknown, "check_ssh not found")
	add("fra", down, events.Unknown, dropped) // the check is no longer configured for this node
	add("gone", up, events.Unknown, dropped)
	add("nyc", up, events.Unknown, dropped)
	add("nyc", down, events.Unknown, dropped)
	add("nyc", events.Check{Host: "was", Test: "ssh"}, events.Unknown, dropped)
	k := view.Known{Catalog: catalog, Nodes: []events.Presence{{Node: "tokyo"}, {Node: "nyc"}, {Node: "fra"}}, Results: results}
	got := k.Overloads()
	if want := []events.DroppedRuns{{Node: "nyc", Dropped: 2, Checks: 2}, {Node: "tokyo", Dropped: 1, Checks: 2}}; !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, want %+v", got, want)
	}
	out := screen(status{view.Status{Overload: got[1:]}})
	if want := "  OVERLOAD  tokyo has more checks than it can run: it dropped the latest run of 1 of its 2 checks\n" +
		"  hint:  longer intervals, fewer checks or a larger machine; if DMONITOR_CONCURRENCY is set there, unset or raise it\n"; !strings.Contains(out, want) {
		t.Errorf("no\n%sin\n%s", want, out)
	}
	s := view.Status{Overload: got[1:], Problems: []view.NodeProblem{
		{Node: "tokyo", Kind: events.ProblemOverload, Text: "short of slots", Remedy: "repair them"},
	}}
	if out = screen(status{s}); !strings.Contains(out, "2 checks; it is short of slots\n  hint:  repair them\n") || strings.Count(out, "OVERLOAD") != 1 {
		t.Errorf("want one line with the node's own reason:\n%s", out)
	}
}
