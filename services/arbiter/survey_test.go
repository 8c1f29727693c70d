package arbiter

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/findings"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// surveyed is an arbiter's state with some checks of five tests a host, all of them OK on two nodes.
func surveyed(checks int, now time.Time) (*round.State, *events.Catalog) {
	catalog, state := events.Catalog{Checks: map[events.Check]events.Definition{}}, round.New("fra")
	for _, node := range []string{"fra", "nyc"} {
		round.Apply(state, round.NodePresent{Presence: &events.Presence{Node: node, Site: node, Plugins: []string{"http", "ssh"}}}, now)
	}
	for i := range checks {
		c := events.Check{Host: fmt.Sprintf("host-%06d.example.com", i/5), Test: fmt.Sprintf("http%d", i%5)}
		catalog.Checks[c] = events.Definition{Check: c, Plugin: "http", Interval: events.Millis(time.Minute), Agree: 2, From: "fra"}
	}
	round.Apply(state, round.CatalogChanged{Checks: catalog.Definitions()}, now)
	for c := range catalog.Checks {
		report(state, c, "fra", events.OK, now)
		report(state, c, "nyc", events.OK, now)
	}
	return state, &catalog
}

func report(s *round.State, c events.Check, node string, status events.Status, now time.Time) {
	round.Apply(s, round.History{Result: &events.Result{ID: "r", Node: node, Site: node, Check: c, Status: status, Output: string(status)}, Time: now}, now)
}

// After a restart, an arbiter lacks the results that the log doesn't keep. One that has them answers first.
func TestArbiterWithAllResultsAnswersFirst(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := newLab(t, faketime.Member(t), 2).cluster.Bus(0)
		c, now, all := events.Check{Host: "www.example.com", Test: "ssh"}, time.Now(), events.StatesRequest{List: true}
		d := events.Definition{Check: c, Plugin: "ssh", Timeout: events.Millis(time.Second), Interval: events.Millis(time.Hour), Agree: 1, Edited: now}
		if err := b.PutContribution(t.Context(), events.Contribution{Node: "p0", Checks: []events.Definition{d}, Time: now}); err != nil {
			t.Fatal(err)
		}
		startArbiter(t, b, "n1")
		var published uint64
		testkit.Eventually(t, "the first arbiter has a result", func() bool {
			published++
			if err := b.Publish(&events.Result{ID: "r", Node: "p0", Site: "p0", Check: c, Status: events.OK, Output: "OK", Started: now}); err != nil {
				t.Fatal(err)
			}
			s, err := b.AskStates(t.Context(), all)
			return err == nil && len(s.Listed) == 1 && s.Listed[0].State == events.StateOK
		})
		var results jetstream.Stream
		testkit.Eventually(t, "the log has all results, so that none arrives after the purge", func() bool {
			var err error
			results, err = b.JetStream().Stream(t.Context(), events.StreamResults)
			return err == nil && results.CachedInfo().State.LastSeq == published
		})
		if err := results.Purge(t.Context()); err != nil {
			t.Fatal(err)
		}
		second := startArbiter(t, b, "n0")
		testkit.Eventually(t, "the second arbiter answers, too", func() bool {
			var s events.States
			err := second.answerStates(t.Context(), all, func(part *events.States, _ bool) error { s.Add(part); return nil })
			return err == nil && len(s.Listed) == 1 && s.Listed[0].State == events.StatePending && len(s.Present) == 2
		})
		for range 20 {
			var s *events.States
			var err error
			testkit.Eventually(t, "an answer", func() bool { // On a busy machine, even its first part may take more than a second.
				s, err = b.AskStates(t.Context(), all)
				return !errors.Is(err, bus.ErrNoStates)
			})
			if err != nil || s.Node != "n1" {
				t.Fatalf("%+v answers first, %v", s, err)
			}
		}
	})
}

// BenchmarkSurvey is the time for which an arbiter with 100,000 checks judges nothing, because somebody has run `dmonitor status`.
func BenchmarkSurvey(b *testing.B) {
	now := time.Now()
	state, catalog := surveyed(100_000, now)
	book := findings.New("fra")
	for name, r := range map[string]events.StatesRequest{"status": {Unusual: true}, "checks": {List: true}, "why": {Pattern: "host-000001.example.com/http1"}} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				newSurvey("fra", catalog, r).run(state, book, now)
			}
		})
		b.Run(name+" with the answer", func(b *testing.B) {
			for b.Loop() {
				s := newSurvey("fra", catalog, r)
				s.run(state, book, now)
				if _, err := json.Marshal(s.finish()); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

// If no node can run any check, an answer doesn't describe them all. It has the first ones by name, and counts the others.
func TestSurveyCountsBlindChecks(t *testing.T) {
	t.Parallel()
	now := time.Now()
	state, catalog := surveyed(10, now)
	for c := range catalog.Checks {
		if c.Host == "host-000001.example.com" {
			report(state, c, "nyc", events.Unknown, now.Add(time.Second))
		}
	}
	s := newSurvey("fra", catalog, events.StatesRequest{Unusual: true, Blind: 2})
	s.run(state, findings.New("fra"), now.Add(time.Second))
	s.chooseBlind()
	described := s.describe(state, s.described)
	if len(described) != 2 || described[0].Test != "http0" || described[1].Test != "http1" || s.Others[events.StateBlind] != 3 || s.Others[events.StateOK] != 5 {
		t.Errorf("%+v, and others: %v", described, s.Others)
	}
}

// A private host that one node has never reached counts as OK, and is suggested for check_from. Its warnings need no second node.
func TestSurveySuggestsCheckFrom(t *testing.T) {
	t.Parallel()
	now := time.Unix(1e9, 0)
	nas := events.Check{Host: "10.0.0.7", Test: "http"}
	state, _ := surveyed(0, now)
	catalog := &events.Catalog{Checks: map[events.Check]events.Definition{nas: {Check: nas, Plugin: "http", Interval: events.Millis(time.Minute), Agree: 2}}}
	round.Apply(state, round.CatalogChanged{Checks: catalog.Sorted()}, now)
	report(state, nas, "fra", events.OK, now)
	report(state, nas, "nyc", events.Timeout, now)

	s := newSurvey("fra", catalog, events.StatesRequest{Unusual: true})
	s.run(state, findings.New("fra"), now)
	if got := fmt.Sprint(s.Suggested, s.Others); got != "[{[10.0.0.7] [fra]}] map[ok:1]" {
		t.Errorf("suggested, and counted: %s", got)
	}
	if outsider := s.tally["nyc"]; outsider != nil {
		t.Errorf("the outsider's failure counts against it: %+v", outsider)
	}
	reports := slices.Collect(round.Unusual(state, func(events.Check) bool { return true }))
	if len(reports) != 1 || reports[0].Agree != 1 || len(reports[0].Results) != 1 {
		t.Errorf("the findings get %+v", reports)
	}
}

// If many checks are blind, status still gets the one that a node reports DOWN.
func TestSurveyPrefersBlindChecksThatFail(t *testing.T) {
	t.Parallel()
	now := time.Unix(1e9, 0)
	state, catalog := surveyed(10, now)
	last := catalog.Definitions()[9].Check
	round.Apply(state, round.NodeGone{Node: "nyc"}, now)
	report(state, last, "fra", events.Fail, now.Add(time.Second))

	s := newSurvey("fra", catalog, events.StatesRequest{Unusual: true, Blind: 1})
	s.run(state, findings.New("fra"), now)
	s.chooseBlind()
	if !slices.Equal(s.described, []events.Check{last}) || s.Others[events.StateBlind] != 9 {
		t.Errorf("described %v, counted %v", s.described, s.Others)
	}
}

// A command prints what the arbiter has judged, and the web page gets what the results don't show.
func TestArbiterSendsItsJudgementAndMemories(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		b := newLab(t, faketime.Member(t), 2).cluster.Bus(0)
		c, now := events.Check{Host: "nas", Test: "ssh"}, time.Now()
		d := events.Definition{Check: c, Plugin: "ssh", Timeout: events.Millis(time.Second), Interval: events.Millis(time.Hour), Agree: 2, Edited: now}
		if err := b.PutContribution(t.Context(), events.Contribution{Node: "p0", Checks: []events.Definition{d}, Time: now}); err != nil {
			t.Fatal(err)
		}
		startArbiter(t, b, "n0")
		silence := &events.Probe{Address: netip.MustParseAddr("192.168.7.20"), Failed: events.PhaseConnect, Fault: events.FaultTimeout}
		var j events.Judgement
		testkit.Eventually(t, "the arbiter has an outsider", func() bool {
			for _, r := range []events.Result{{Node: "p0", Status: events.OK}, {Node: "p1", Status: events.Timeout, Probe: silence}} {
				r.ID, r.Site, r.Check, r.Output, r.Started = events.JobID(c, r.Node, time.Now()), r.Node, c, "said", now
				if err := b.Publish(&r); err != nil {
					t.Fatal(err)
				}
			}
			if s, err := b.AskStates(t.Context(), events.StatesRequest{Pattern: c.String()}); err == nil && len(s.Described) == 1 {
				j = s.Described[0].Judgement
			}
			return len(j.Outsiders) > 0
		})
		if want := (events.Judgement{State: events.StateOK, Able: []string{"p0", "p1"}, Needed: 2, Outsiders: []string{"p1"}}); !reflect.DeepEqual(j, want) {
			t.Errorf("got %+v, want %+v", j, want)
		}
		s, err := b.AskStates(t.Context(), events.StatesRequest{Memory: true})
		if want := []events.Memory{{Check: c, Insiders: []string{"p0"}}}; err != nil || !reflect.DeepEqual(s.Memories, want) {
			t.Errorf("got %+v, %v, want the memories %+v", s, err, want)
		}
	})
}
