package cause_test

import (
	"fmt"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func attempt(a netip.Addr, phase events.Phase, fault events.Fault) change {
	return other(events.Attempt{Address: a, Failed: phase, Fault: fault})
}

// firstWorks makes the probe of a failed run that of an address that worked.
func firstWorks(p *events.Probe) { p.Failed, p.Fault = "", "" }

// failingUntil returns timeouts that prove a failure from second 0 to another one.
func failingUntil(s float64) votes { return votes{silent("fra", 0), silent("nyc", s-5)} }

func TestTheSymptomOfAVote(t *testing.T) {
	connecting := func(took events.Millis) vote {
		v := silent("fra", 0, func(p *events.Probe) { p.Connect = took })
		v.Elapsed = 9000 * ms
		return v
	}
	lost, rejected := attempt(second, connect, timeout), attempt(v6, connect, refused)
	for rule, c := range map[string]struct {
		vote vote
		want string
	}{
		"a timeout":                          {silent("fra", 0), "unreached"},
		"unreachable is the same":            {run("fra", 0, connect, unreachable), "unreached"},
		"a refusal":                          {run("fra", 0, connect, refused), "connect/refused"},
		"a proxy":                            {silent("fra", 0, elsewhere), "elsewhere"},
		"an OK":                              {ok("fra", 0), ""},
		"a timeout after a third of the run": {connecting(3000 * ms), "unreached"},
		"one after less says nothing":        {connecting(2999 * ms), ""},
		"also in the lookup":                 {run("fra", 0, name, timeout, func(p *events.Probe) { p.Name = ms }), ""},
		"another address that was reached":   {silent("fra", 0, lost, rejected), "connect/refused"},
		"not one that works":                 {silent("fra", 0, attempt(second, "", "")), "unreached"},
		"another address fails":              {run("fra", 0, answer, timeout, firstWorks, lost), "unreached"},
		"two fail, and one was reached":      {run("fra", 0, answer, timeout, firstWorks, lost, rejected), "connect/refused"},
	} {
		if got := cause.Symptom(c.vote); got != c.want {
			t.Errorf("%s: %q, want %q", rule, got, c.want)
		}
	}
}

func TestTheSymptomOfAllVotes(t *testing.T) {
	mixed := votes{silent("fra", 0), run("nyc", 10, connect, refused), silent("tokyo", 10)}
	for _, s := range []story{
		{name: "each once, in a fixed order", votes: mixed, want: "connect/refused unreached"},
		{name: "with the nodes that work", votes: timeouts().and(ok("tokyo", 10)), want: "unreached tokyo"},
		{name: "without those that are pending", votes: timeouts().and(pending("tokyo")), want: "unreached"},
		{name: "none if an OK may be the recovery", votes: timeouts().and(ok("tokyo", 16))},
		{name: "none if no failing node says how", votes: votes{without(silent("fra", 0))}},
	} {
		if got := s.locate().Symptom; got != s.want {
			t.Errorf("%s: %q, want %q", s.name, got, s.want)
		}
	}
}

func TestVotesFromBeforeTheFaultArePending(t *testing.T) {
	all := votes{silent("fra", 0), run("nyc", 60, connect, refused), run("tokyo", 61, connect, refused)}
	found := cause.Locate(cause.Evidence{Votes: all, Since: at(60)})
	if found.Symptom != "connect/refused" || !found.Partial || !found.Since.Equal(at(60)) {
		t.Errorf("%+v", found)
	}
}

// The first failure arrives at second 10. An OK that arrived earlier may have been under way since before the failure.
func TestAnOKCountsOnlyOnceTheFailureIsKnown(t *testing.T) {
	for start, counts := range map[float64]bool{9: false, 10: true} {
		found := cause.Locate(cause.Evidence{Votes: timeouts().and(ok("tokyo", start)), Known: at(10)})
		if got := found.Where != nil; got != counts || found.Partial == counts {
			t.Errorf("an OK of second %v: %+v", start, found)
		}
	}
}

func TestAFindingIsPartialWithFewerVotesThanAnOutageNeeds(t *testing.T) {
	for agree, want := range map[int]bool{1: false, 2: false, 3: true} {
		if got := cause.Locate(cause.Evidence{Votes: timeouts(), Agree: agree}).Partial; got != want {
			t.Errorf("2 votes of %d: partial is %v", agree, got)
		}
	}
}

func TestLocateLeavesTheVotesAsTheyAre(t *testing.T) {
	twoAddresses := func() votes { return timeouts(attempt(second, connect, refused)) }
	given := twoAddresses()
	story{votes: given}.locate()
	if !reflect.DeepEqual(given, twoAddresses()) {
		t.Errorf("the first probe is %+v", given[0].Probe)
	}
}

// The check fails from second 0 to second 65.
func TestOfGoodResultsTheLastDuringTheFailureAndTheFirstAfterItAreKept(t *testing.T) {
	var all results
	for _, start := range []float64{80, 30, -5, 70, 50, 10} {
		all = append(all, sibling("ssh", ok("fra", start, port(22))))
	}
	all = append(all,
		sibling("ssh", silent("fra", 51, port(22))), sibling("ssh", ok("nyc", -5, port(22))), sibling("smtp", run("fra", 20, connect, refused, port(25))),
		sibling("https", run("fra", 20, connect, refused)), sibling("https", without(ok("tokyo", 40))),
	)
	var got []string
	for _, r := range (story{votes: lasting(), results: all}).locate().Keep {
		got = append(got, fmt.Sprintf("%s %s %.0f", r.Test, r.Node, r.Time.Sub(zero).Seconds()))
	}
	if want := []string{"https tokyo 40", "smtp fra 20", "ssh fra 50", "ssh fra 70"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTheHostIsRecoveringIfItAnswersAfterTheLastFailure(t *testing.T) {
	for _, s := range []story{
		{name: "a trace", traces: traced(events.TraceConnected, gateway).by("fra"), want: "mending"},
		{name: "another check", results: results{sibling("ssh", ok("fra", 16, port(22)))}, want: "mending"},
		{name: "not between two failures", results: results{sibling("ssh", ok("fra", 5, port(22)))}},
		{name: "silence is no answer", results: results{sibling("ssh", silent("fra", 16, port(22)))}},
	} {
		s.votes = timeouts()
		if got := s.locate().Recovering; got != (s.want != "") {
			t.Errorf("%s: mending is %v", s.name, got)
		}
	}
}

// The nodes fail in different ways, so there is no conclusion.
func TestWhatSpeaksAgainstAHostThatIsOff(t *testing.T) {
	for _, s := range []story{
		{name: "nothing"},
		{name: "a trace to its last router doesn't", traces: traced(fades, gateway, middle, last).known().by("fra")},
		{name: "a trace that ends early", traces: traced(fades, gateway).known().by("fra"), want: "[host]"},
		{name: "a filter", traces: traced(events.TraceProhibited, gateway, middle, last).known().by("fra"), want: "[host]"},
		{name: "a loop", traces: traced(fades, middle, last, middle, last, middle).by("fra"), want: "[host]"},
		{name: "an answer", results: results{sibling("ssh", ok("fra", 5, port(22)))}, want: "[host]"},
	} {
		s.votes = votes{silent("fra", 0), run("nyc", 10, connect, refused)}
		if got := s.locate().Refuted; strings.TrimSuffix(fmt.Sprint(got), "[]") != s.want {
			t.Errorf("%s: %v, want %s", s.name, got, s.want)
		}
	}
}

func TestAnotherCheckShowsThatTheHostAnswers(t *testing.T) {
	ssh := func(phase events.Phase, fault events.Fault) results {
		return results{sibling("ssh", run("fra", 5, phase, fault, port(22)))}
	}
	const sshAnswers = "port: The address answers on port 22, but the nodes get no answer on port 443."
	abstains := ok("fra", 5, port(22))
	abstains.Vote = events.None
	refusedSince := sibling("smtp", run("fra", 13, connect, refused, port(25)))
	refusedSince.WorkedAt = at(12)
	pinged := traced(fades, gateway).echo("", yes).by("fra") // at second 10
	tell(t, []story{
		{name: "its handshake fails", votes: timeouts(), results: ssh(handshake, events.FaultUntrusted), want: sshAnswers},
		{name: "its answer is wrong", votes: timeouts(), results: ssh(answer, events.FaultWrong), want: sshAnswers},
		{name: "its run is no vote", votes: timeouts(), results: results{sibling("ssh", abstains)}},
		{name: "only silence overtakes a ping", votes: timeouts(), traces: pinged, results: results{refusedSince}, want: filtered},
		{name: "the check's own OK is no other check's", votes: timeouts(), traces: pinged, results: results{sibling("https", ok("fra", 5))}, want: filtered},
		{name: "its run began before the failure", votes: timeouts(), results: results{sibling("ssh", ok("fra", -0.01, port(22)))}},
		{name: "a ping from before the failure", votes: timeouts(), traces: traced(fades, gateway).echo("", yes).when(-1).by("fra")},
		{name: "a ping counts for ten minutes", votes: failingUntil(610), traces: pinged, want: filtered},
		{name: "and no longer", votes: failingUntil(611), traces: pinged},
		{
			name: "it reaches the port from a node without a vote", votes: timeouts(), traces: pinged, results: results{sibling("tcp", ok("tokyo", 5))},
			want: filtered,
		},
	})
}

func TestSilenceCountsOnlyFromWhatUsedToAnswer(t *testing.T) {
	ping := func(v vote) results { return results{sibling("ping", v)} }
	atLast := traced(fades, gateway, middle, last).known()
	wantsSilence := silent("fra", 5, icmp)
	wantsSilence.Vote = events.Up
	moved := sibling("ping", silent("fra", 5, icmp))
	moved.Worked = second
	tell(t, []story{
		{name: "a ping check", votes: lasting(), results: ping(silent("fra", 5, icmp)), want: hostGone},
		{name: "whatever port it names", votes: lasting(), results: ping(silent("fra", 5, icmp, port(7))), want: hostGone},
		{name: "it has worked with another address", votes: lasting(), results: results{moved}},
		{name: "it wants silence", votes: lasting(), results: ping(wantsSilence)},
		{name: "its proxy is silent", votes: lasting(), results: ping(silent("fra", 5, icmp, elsewhere))},
		{name: "its node was too busy", votes: lasting(), results: ping(silent("fra", 5, icmp, func(p *events.Probe) { p.Connect = ms }))},
		{name: "it fails for an unknown reason", votes: lasting(), results: ping(run("fra", 5, connect, "", icmp))},
		{name: "it was silent before the failure", votes: lasting(), results: ping(silent("fra", -20, icmp))},
		{name: "the node can't ping any more", votes: lasting(), traces: atLast.echo(yes, "").by("fra", "nyc")},
		{name: "it has no usual path", votes: lasting(), traces: traced(fades, gateway).echo("", no).by("fra", "nyc")},
		{name: "the traces may come for 45 s", votes: failingUntil(44), results: ping(silent("fra", 5, icmp))},
		{name: "and no longer", votes: failingUntil(45), results: ping(silent("fra", 5, icmp)), want: hostGone},
		{
			name: "the pending node has no trace", votes: timeouts().and(pending("tokyo")), traces: atLast.echo(yes, no).by("fra", "nyc"),
		},
	})
}

func TestOnlyANodesOwnResultsStandInForItsVote(t *testing.T) {
	late := timeouts().and(ok("tokyo", 16))
	waiting := both(connect, refused).and(pending("tokyo"))
	worked := func(test, node string, a netip.Addr) results {
		return results{{Test: test, NodeVote: without(ok(node, -5)), Worked: a}}
	}
	const through = "path: fra and nyc don't reach the host; tokyo gets through."
	tell(t, []story{
		{name: "another node's OK", votes: late, results: results{sibling("https", ok("wien", 2))}},
		{name: "another check's OK", votes: late, results: results{sibling("ssh", ok("tokyo", 2, port(22)))}},
		{name: "an earlier failure", votes: late, results: results{sibling("https", run("tokyo", 2, connect, refused))}},
		{name: "a vote that counts stays", votes: timeouts().and(ok("tokyo", 10)), results: results{sibling("https", ok("tokyo", -5))}, want: through},
		{name: "another check has another address", votes: waiting, results: worked("ssh", "tokyo", second), want: closedSoFar},
		{name: "a failing node had one", votes: waiting, results: worked("https", "fra", second), want: closedSoFar},
		{name: "the pending node's is unknown", votes: waiting, results: worked("https", "tokyo", mute), want: closedSoFar},
		{
			name: "the failing nodes' is secret", votes: both(connect, refused, address(mute)).and(pending("tokyo")), results: worked("https", "tokyo", second),
			want: closedSoFar,
		},
	})
}

func TestTheEvidenceNamesEachFact(t *testing.T) {
	const silence = "fra and nyc get no answer from 192.0.2.7 on port 443.\n"
	for _, s := range []story{
		{
			name: "each address", votes: both(answer, timeout, attempt(second, connect, refused)),
			want: "fra and nyc get through to 192.0.2.7 on port 443, but no complete answer comes.\nfra and nyc are refused at 192.0.2.8 on port 443.",
		},
		{
			name: "what answers, but not a refusal or the recovery", votes: timeouts(),
			results: results{
				sibling("ping", ok("fra", 5, icmp)), sibling("ssh", ok("nyc", 5, port(22))), sibling("imap", ok("fra", 17, port(143))),
				sibling("smtp", run("fra", 5, connect, refused, port(25))),
			},
			want: silence + "fra gets an answer from 192.0.2.7 to ping.\nnyc connects to 192.0.2.7 on port 22.",
		},
		{
			name: "the last router, and what is silent", votes: timeouts(), traces: traced(fades, gateway, middle, last).known().by("fra"),
			results: results{sibling("ssh", silent("fra", 5, port(22)))},
			want:    silence + "fra traces the path as far as 192.0.2.1, the host's last router.\nfra gets no answer from 192.0.2.7 on port 22.",
		},
	} {
		if got := strings.Join(s.locate().Where.Evidence, "\n"); got != s.want {
			t.Errorf("%s:\n%s\nwant\n%s", s.name, got, s.want)
		}
	}
}
