package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/bus/bustest"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/internal/view"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter"
)

// A node answers an operator with the same status as the logs have: what is DOWN and behind which host, suspected, blind, pending, overloaded,
// or has a warning.
func TestNodeKnowsWhatTheLogsSay(t *testing.T) {
	testrun.Long(t, "starts a bus")
	t.Parallel()
	ring, now := bustest.NewRing(t), time.Now()
	source := func() *key.Ring { return ring }
	open := func(o bus.Options) *bus.Bus {
		o.Key, o.Log = source, zerolog.Nop()
		b, err := bus.Open(t.Context(), o)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = b.Close(context.Background()) })
		return b
	}
	member := open(bus.Options{Node: "fra", Data: t.TempDir(), ClientListen: "127.0.0.1:0"})
	ctx, stop := context.WithTimeout(t.Context(), patience)
	defer stop()
	if err := member.Ready(ctx); err != nil {
		t.Fatal(err)
	}
	operator := open(bus.Options{URL: member.ClientURL(), Node: "ann", Kind: events.CredentialOperator})

	reports := map[string]map[string]events.Status{ // by test and node
		"up": {"fra": events.OK, "nyc": events.OK}, "suspected": {"fra": events.Fail, "nyc": events.OK}, "warns": {"fra": events.OK, "nyc": events.Warning},
		"blind": {"fra": events.Unknown, "nyc": events.OK, "sin": events.Unknown}, "pending": {}, "down": {"fra": events.Fail, "nyc": events.Fail}, "dropped": {"fra": events.OK, "nyc": events.OK, "sin": events.Unknown},
	}
	hosts := []string{"gw.example.com", "web.example.com"}
	own := events.Contribution{
		Node: "fra", Time: now, Recipients: []events.Recipient{{Address: "ops@example.com", Hosts: []string{"@web"}, Edited: now}},
		Hosts: []events.HostFile{{Host: hosts[1], Parents: hosts[:1], Groups: []string{"web"}, Edited: now}},
	}
	for _, host := range hosts {
		for _, test := range slices.Sorted(maps.Keys(reports)) {
			if host == hosts[0] && test != "down" && test != "up" {
				continue
			}
			c := events.Check{Host: host, Test: test}
			own.Checks = append(own.Checks, events.Definition{
				Check: c, Plugin: "ssh", Timeout: events.Millis(time.Second), Interval: events.Millis(time.Hour), Agree: 2, Edited: now,
			})
			if test != "down" {
				continue
			}
			o := events.Outage{
				ID: host + "-opened", Outage: host, Event: events.Opened, Check: c, Time: now, Opened: now, By: "fra", Agree: 2, Able: 2, Reason: "two sites report DOWN",
				Votes: []events.NodeVote{
					{Node: "fra", Site: "fra", Vote: events.Down, Status: events.Fail, Time: now}, {Node: "nyc", Site: "nyc", Vote: events.Down, Status: events.Fail, Time: now},
				},
			}
			if _, err := member.Propose(ctx, o, 0); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := member.PutContribution(ctx, own); err != nil {
		t.Fatal(err)
	}
	for _, d := range own.Checks {
		for node, s := range reports[d.Test] {
			output := "the output"
			if d.Test == "dropped" && node == "sin" {
				output = events.OutputDropped
			}
			r := events.Result{ID: "r-" + node, Node: node, Site: node, Check: d.Check, Status: s, Output: output, Started: now}
			if err := member.Publish(&r); err != nil {
				t.Fatal(err)
			}
		}
	}
	a, err := arbiter.New(arbiter.Options{Bus: member, Node: "fra", Log: zerolog.Nop(), Key: source})
	if err != nil {
		t.Fatal(err)
	}
	running, end := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() { defer close(done); _ = a.Run(running) }()
	defer func() { end(); <-done }()

	var fromNode, fromLogs view.Known
	testkit.Eventually(t, "the arbiter answers, and has all results", func() bool {
		for _, node := range []string{"fra", "nyc", "sin"} {
			if err := member.Publish(&events.Presence{Node: node, Site: node, Version: "1", Instance: "i", Plugins: []string{"ssh"}}); err != nil {
				t.Fatal(err)
			}
		}
		s, err := operator.AskStates(ctx, events.StatesRequest{Unusual: true})
		if err != nil {
			return false
		}
		fromNode = view.KnownFrom(s)
		return len(s.Present) == 3 && len(s.Described) == 6 && s.Others[events.StatePending] == 1
	})
	if fromLogs, err = view.ReadLogs(ctx, operator); err != nil {
		t.Fatal(err)
	}
	fromLogs.Nodes = fromNode.Nodes
	fromLogs.Overload = fromLogs.Overloads()
	text := func(k *view.Known) string {
		s := status{view.StatusOf(&view.Facts{Known: *k}, now)}
		for i := range s.Suspected {
			s.Suspected[i].Since = time.Time{} // Only the node knows it exactly.
		}
		var out bytes.Buffer
		s.CheckItself(now)
		s.print(&out, now) // Both texts say for how many seconds a check has been down.
		return out.String()
	}
	if diff := cmp.Diff(text(&fromLogs), text(&fromNode)); diff != "" {
		t.Errorf("-logs +node:\n%s", diff)
	}
}

// If only one node is up, the list of checks still says which files are on another one.
func TestFilesOfANodeThatIsDown(t *testing.T) {
	for from, several := range map[string]bool{"fra": false, "nyc": true} {
		s := events.States{Node: "fra", Present: []events.Presence{{Node: "fra"}}, Listed: []events.ListedChecks{{Host: "www", Tests: []string{"ssh"}, From: from}}}
		if k := view.KnownFrom(&s); k.Several != several {
			t.Errorf("the file is on %s: several nodes: %v", from, k.Several)
		}
	}
}

// BenchmarkChecksFromNode lists 100,000 checks that a node has named.
func BenchmarkChecksFromNode(b *testing.B) {
	now := time.Now()
	s := events.States{Node: "tokyo", Present: []events.Presence{{Node: "tokyo", Site: "tokyo", Plugins: []string{"http"}}}, Recipients: []events.Recipient{{Address: "ops@example.com"}}}
	for i := range 20_000 {
		s.Listed = append(s.Listed, events.ListedChecks{Host: fmt.Sprintf("host-%06d.example.com", i), Tests: []string{"http0", "http1", "http2", "http3", "http4"}, State: events.StateOK, From: "tokyo"})
	}
	data, err := json.Marshal(s)
	if err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		var s events.States
		if err := json.Unmarshal(data, &s); err != nil {
			b.Fatal(err)
		}
		k := view.KnownFrom(&s)
		i := inventory{Inventory: view.InventoryOf(&k, nil, now)}
		rows := i.Checks("", now)
		i.print(io.Discard, narrowest, rows, i.Count(rows, now))
	}
}

// If a node has counted blind checks instead of describing them, the status does, too.
func TestStatusCountsBlindChecks(t *testing.T) {
	t.Parallel()
	s, more := statusOf("fra", "nyc"), 89
	for len(s.Blind) <= view.MostBlind {
		s.Blind = append(s.Blind, s.Blind[0])
	}
	s.MoreBlind = more
	if out := screen(s); !strings.Contains(out, "BLIND  and 89 more\n") {
		t.Errorf("the others are not counted:\n%s", out)
	}
}
