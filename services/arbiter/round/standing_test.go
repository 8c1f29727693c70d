package round_test

import (
	"fmt"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/outlier"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// siblingCheck is another check of the host of probedCheck.
var siblingCheck = events.Check{Host: probedCheck.Host, Test: "shop"}

func standingOf(t *testing.T, s *round.State) round.Standing {
	t.Helper()
	standing, configured := round.StandingOf(s, probedCheck, start)
	if !configured {
		t.Fatal("a configured check has no standing")
	}
	return standing
}

func TestStateFollowsTheNodesThatAreUp(t *testing.T) {
	s := probedState()
	for _, step := range []struct {
		name  string
		input round.Input
		want  events.CheckState
	}{
		{"no result yet", round.Tick{}, events.StatePending},
		{"a reports up", probed("1", "a", events.OK, nil), events.StateOK},
		{"a node that isn't up reports DOWN", probed("2", "c", events.Fail, nil), events.StateOK},
		{"b moves to the site of a", round.NodePresent{Presence: &events.Presence{Node: "b", Site: "a", Plugins: []string{"check_http"}}}, events.StateBlind},
	} {
		round.Apply(s, step.input, start)
		if got := standingOf(t, s).Judgement(false).State; got != step.want {
			t.Errorf("%s: %s, want %s", step.name, got, step.want)
		}
	}
}

func TestEachConfiguredCheckHasAStanding(t *testing.T) {
	if all := slices.Collect(round.Standings(probedState(siblingCheck), start)); len(all) != 2 {
		t.Errorf("two checks have %d standings", len(all))
	}
	if _, configured := round.StandingOf(probedState(), siblingCheck, start); configured {
		t.Error("an unknown check has a standing")
	}
}

func TestHealthyCheckIsUnusualOnlyOnRequest(t *testing.T) {
	s := probedState(siblingCheck)
	round.Apply(s, probed("1", "a", events.OK, nil), start)
	got := slices.Collect(round.Unusual(s, func(c events.Check) bool { return c == siblingCheck }))
	if len(got) != 1 || got[0].Check != siblingCheck {
		t.Errorf("unusual are %+v, want only %s", got, siblingCheck)
	}
}

func TestSiblingIsEvidenceIfRecentOrLossy(t *testing.T) {
	for name, c := range map[string]struct {
		probe *events.Probe
		since time.Time
		want  int
	}{
		"recent":                 {&events.Probe{Port: 443}, start, 1},
		"recent, but no probe":   {nil, start, 0},
		"old":                    {&events.Probe{Port: 443}, start.Add(time.Second), 0},
		"old, with lost packets": {&events.Probe{Lost: true}, start.Add(time.Second), 1},
	} {
		s := probedState(siblingCheck)
		result := probed("1", "a", events.OK, c.probe)
		result.Result.Check = siblingCheck
		round.Apply(s, result, start)
		if got := standingOf(t, s).Evidence(c.since).Results; len(got) != c.want {
			t.Errorf("%s: %d results are evidence, want %d", name, len(got), c.want)
		}
	}
}

func TestNameRoamsFromItsSecondChangeOfAddress(t *testing.T) {
	s := probedState()
	address := netip.MustParseAddr("192.0.2.1")
	for changes, want := range []bool{false, false, true} {
		address = address.Next()
		round.Apply(s, probed(fmt.Sprint(changes), "a", events.OK, &events.Probe{Address: address}), start)
		if got := standingOf(t, s).Evidence(start).Results[0].Pool.IsValid(); got != want {
			t.Errorf("after %d changes, it roams: %t", changes, got)
		}
	}
}

func TestCommittedProposalNeedsNoTick(t *testing.T) {
	s := probedState()
	round.Apply(s, probed("1", "a", events.Fail, nil), start)
	proposal := round.Apply(s, probed("2", "b", events.Fail, nil), start)[0]
	round.Apply(s, round.Committed{Outage: proposal.Outage, Seq: 1}, start)
	if at, needed := round.Next(s); needed {
		t.Errorf("a tick is needed at %s", seconds(at))
	}
}

func TestRunsAreTheLatestOfTheNodesThatAreUp(t *testing.T) {
	s := probedState()
	round.Apply(s, probed("1", "a", events.OK, nil), start)
	round.Apply(s, probed("2", "c", events.OK, nil), start) // That node isn't up.
	round.Apply(s, probed("3", "b", events.OK, nil), start)
	round.Apply(s, probed("4", "b", events.Fail, nil), start.Add(time.Second))
	later, _ := round.StandingOf(s, standingOf(t, s).Check, start.Add(3*time.Second))
	want := []outlier.Result{{Node: "a", Status: events.OK, Age: 3 * time.Second}, {Node: "b", Status: events.Fail, Age: 2 * time.Second}}
	if got := slices.Collect(later.Runs()); !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

// The time before a job's first beat counts neither as up nor as down.
func TestAJobThatNeverReportedIsNotLookedAt(t *testing.T) {
	s := probedState()
	for i, output := range []string{"first due 03:00 UTC; no run since the check was added 12:00 UTC", "next due 03:00 UTC; last run 12:05 UTC"} {
		round.Changed(s)
		result := probed(fmt.Sprint(i), "a", events.OK, nil)
		result.Result.Output = output
		result.Result.AwaitsBeat = i == 0
		round.Apply(s, result, start)
		changed, _ := round.Changed(s)
		if brief, ok := changed[probedCheck]; !ok || brief.Looked != (i == 1) {
			t.Errorf("after %q: %+v", output, changed)
		}
	}
}

func TestUnusualCheckHasTheLatestResultOfEachNode(t *testing.T) {
	s := probedState()
	round.Apply(s, probed("1", "b", events.OK, nil), start)
	round.Apply(s, probed("2", "a", events.OK, nil), start)
	round.Apply(s, probed("3", "b", events.Fail, nil), start)
	var got []string
	for r := range round.Unusual(s, func(events.Check) bool { return false }) {
		for _, v := range r.Results {
			got = append(got, v.Node+" "+string(v.Vote))
		}
	}
	if want := []string{"a up", "b down"}; !slices.Equal(got, want) {
		t.Errorf("the results are %q, want %q", got, want)
	}
}

// If a whole private network goes dark, the web page needs nothing about its outages.
func TestPlainOutageNeedsNoMemory(t *testing.T) {
	s := probedState()
	silence := privateRuns["silent"].Probe
	round.Apply(s, probed("1", "a", events.OK, nil), start)
	round.Apply(s, probed("2", "b", events.OK, nil), start)
	round.Apply(s, probed("3", "a", events.Timeout, silence), start)
	if got := round.Memories(s); len(got) != 1 || !slices.Equal(got[0].Insiders, []string{"a", "b"}) {
		t.Errorf("while it is suspected: %+v", got)
	}
	proposal := round.Apply(s, probed("4", "b", events.Timeout, silence), start)[0]
	round.Apply(s, round.Committed{Outage: proposal.Outage, Seq: 1}, start)
	if got := round.Memories(s); len(got) > 0 {
		t.Errorf("while it is down: %+v", got)
	}
}
