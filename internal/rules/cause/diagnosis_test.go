package cause_test

import (
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestASentenceSaysNoMoreThanWasSeen(t *testing.T) {
	deadV6 := traced(bounces, gateway, middle, last).known().echo("", no)
	deadV6.Address = v6
	whole, rejects := traced(fades, gateway, middle, last).known(), traced(events.TraceRefused, gateway, middle, last).echo("", yes)
	loop := traced(fades, gateway, middle, last, middle, last, middle).known().echo(yes, no)
	waited := func(v vote) vote { v.Elapsed, v.Time = 9000*ms, v.Time.Add(9*time.Second); return v }
	tell(t, []story{
		{name: "a run got through when the host came back", votes: timeouts().and(waited(ok("tokyo", 12)))},
		{name: "another check's did", votes: timeouts(), results: results{sibling("ssh", waited(ok("fra", 12, port(22))))}},
		{
			name: "IPv6 is dead, and IPv4 refuses", traces: deadV6.when(5).by("fra", "nyc"),
			want:  closed + " That is seen at 192.0.2.7; 2001:db8::7 fails too.",
			votes: both(connect, unreachable, address(v6), other(events.Attempt{Address: host, Failed: connect, Fault: refused})),
		},
		{name: "refused, and ping has fallen silent", votes: both(connect, refused), results: results{sibling("ping", silent("fra", 1, icmp))}},
		{name: "the host's firewall says prohibited", votes: both(connect, unreachable), traces: rejects.when(5).by("fra"), want: closed},
		{name: "or the host is back", votes: both(connect, unreachable), traces: rejects.when(11).by("fra")},
		{
			name: "it says so to some nodes", votes: both(connect, unreachable).and(ok("tokyo", 5)), traces: rejects.when(5).by("fra"),
			want: "path: fra and nyc are refused on port 443; tokyo gets through.",
		},
		{
			name: "a router's filter", votes: both(connect, unreachable), traces: traced(events.TraceProhibited, gateway).known().by("fra"),
			want: "path: fra gets no further than 203.0.113.1, which reports that a filter forbids the packets.",
		},
		{
			name: "the pending node may get another certificate", votes: both(handshake, events.FaultWrongName).and(pending("tokyo")),
			want: "tls: fra and nyc get a certificate for another name.",
		},
		{
			name: "or answer", votes: both(answer, events.FaultWrong).and(pending("tokyo")),
			want: "application: fra and nyc get an answer, but not the expected one.",
		},
		{
			name: "or may get through", votes: timeouts().and(pending("tokyo")), results: results{sibling("ping", ok("fra", 5, icmp))},
			want: "port: The address answers pings, but fra and nyc get no answer on port 443.",
		},
		{name: "the answer stalls", votes: both(answer, events.FaultStalled, func(p *events.Probe) { p.Answer = 15 * ms }), want: "application: All nodes connect in 20 ms, but no complete answer comes."},
		{
			name: "a loop", votes: timeouts(), traces: slices.Concat(loop.by("fra"), whole.echo(yes, no).by("nyc")),
			want: "path: fra runs into a routing loop at 192.0.2.1 and 198.51.100.1.",
		},
		{name: "a part of one", votes: timeouts(), traces: traced(fades, gateway, middle, last, middle, last).known().echo(yes, no).by("fra", "nyc")},
		{
			name: "another node has passed that router", votes: timeouts().and(silent("tokyo", 10)),
			traces: slices.Concat(traced(fades, gateway).known().by("fra"), traced(fades, gateway, middle).known().by("nyc", "tokyo")),
			want:   "path: nyc and tokyo get no further than 198.51.100.1.",
		},
	})
}

func TestEvidenceOfASecretAddress(t *testing.T) {
	w := story{votes: both(answer, events.FaultWrong, address(netip.Addr{}), port(0))}.locate().Where
	if want := []string{"fra and nyc get an unexpected answer from the host."}; !slices.Equal(w.Evidence, want) {
		t.Errorf("got %q", w.Evidence)
	}
}

// later returns the diagnosis that follows from evidence with timeouts at a second.
func later(d cause.Diagnosis, s float64, e cause.Evidence) cause.Diagnosis {
	if e.Test, e.Since = "https", at(0); e.Votes == nil {
		e.Votes = votes{silent("fra", s), silent("nyc", s)}
	}
	d, _ = d.Revise(cause.Locate(e), e.Traces, at(s+10))
	return d
}

func said(d cause.Diagnosis) string {
	if d.Where == nil {
		return ""
	}
	return string(d.Where.Kind) + ": " + d.Where.Text
}

func TestTheHostIsUpOnlyWhileThatIsSeen(t *testing.T) {
	pinged := traced(fades, gateway, middle, last).known().echo(yes, yes).by("fra", "nyc")
	ssh := sibling("ssh", silent("fra", 100, port(22)))
	up := later(cause.Diagnosis{}, 20, cause.Evidence{Traces: pinged})
	lost := ssh
	lost.WorkedAt = at(60)
	for name, c := range map[string]struct {
		second float64
		cause.Evidence
		want string
	}{
		"ssh has been silent all along": {120, cause.Evidence{Traces: pinged, Results: results{ssh}}, filtered},
		"it fell silent after the ping": {120, cause.Evidence{Traces: pinged, Results: results{lost}}, ""},
		"the ping is an hour old":       {3600, cause.Evidence{Traces: pinged}, ""},
		"the arbiter has just started":  {3600, cause.Evidence{Traces: pinged, Watched: at(3590)}, filtered},
		"ssh is silent, without traces": {120, cause.Evidence{Results: results{lost}, Votes: votes{run("fra", 120, connect, unreachable)}}, ""},
	} {
		if got := said(later(up, c.second, c.Evidence)); got != c.want || said(up) != filtered {
			t.Errorf("%s: %q after %q, want %q", name, got, said(up), c.want)
		}
	}
}

func TestAHostStaysGoneUntilSomethingSpeaksAgainstIt(t *testing.T) {
	whole, early := traced(fades, gateway, middle, last).known().echo(yes, no), traced(fades, gateway).known().echo(yes, no)
	first := whole.by("fra", "nyc")
	gone := later(cause.Diagnosis{}, 20, cause.Evidence{Traces: first})
	then := func(t trace, s float64) string {
		all := first
		for _, t := range t.when(s).by("fra", "nyc") {
			all = cause.AddTrace(all, t, at(0))
		}
		return said(later(gone, s, cause.Evidence{Traces: all}))
	}
	if got := then(early, 80); got != hostGone {
		t.Errorf("routers that were passed a minute ago are silent: %q", got)
	}
	if got := then(early, 800); got != "path: fra and nyc get no further than 203.0.113.1." {
		t.Errorf("much later: %q", got)
	}
	if got := then(traced(bounces, gateway, second), 80); got != hostGone {
		t.Errorf("a trace that proves nothing: %q", got)
	}
	restarted := traced(fades, gateway, middle, last).when(80).by("fra")
	if all := cause.AddTrace(restarted, first[0], at(0)); all[0].Usual == nil || !all[0].Time.Equal(at(80)) {
		t.Errorf("the stored trace is read after a restarted node's: %+v", all[0])
	}
}

func TestThePathsOfAnEarlierFaultGo(t *testing.T) {
	traces := traced(fades, gateway).known().by("fra", "nyc")
	d := later(cause.Diagnosis{}, 20, cause.Evidence{Traces: traces})
	found := cause.Locate(cause.Evidence{Votes: votes{run("fra", 60, connect, refused), run("nyc", 61, connect, refused)}, Traces: traces})
	d, _ = d.Revise(found, traces, at(70))
	if _, again := d.Revise(found, traces, at(80)); said(d) != closed || d.Traces != nil || again {
		t.Errorf("%q with %d traces; changes again: %v", said(d), len(d.Traces), again)
	}
}

func TestWhatIsSharedFitsTheSentence(t *testing.T) {
	d := later(cause.Diagnosis{}, 20, cause.Evidence{Traces: traced(bounces, gateway, middle).known().by("fra", "nyc")})
	d.Where = cause.WithShared(d.Where, &events.Shared{Hosts: 6, Router: middle.String()})
	d = later(d, 80, cause.Evidence{Traces: traced(bounces, gateway).known().when(80).by("fra", "nyc")})
	if got := said(d); got != "path: fra and nyc get no further than 203.0.113.1." {
		t.Errorf("got %q", got)
	}
	var c cause.Crowds
	here := cause.Finding{Address: host}
	c.Place(events.Check{Host: "a"}, at(0), here)
	c.Place(events.Check{Host: "b"}, at(0), here)
	if s := c.Place(events.Check{Host: "b"}, at(180), here); s != nil {
		t.Errorf("a fault that began three minutes later shares %+v", s)
	}
}

// TestALoneNodeKeepsTheSentence: after a restart of all nodes, the first one hears only itself for a while.
func TestALoneNodeKeepsTheSentence(t *testing.T) {
	all := both(connect, refused)
	d := later(cause.Diagnosis{}, 20, cause.Evidence{Votes: all, Agree: 2})
	if got := said(later(d, 30, cause.Evidence{Votes: all[:1], Agree: 2})); got != closed {
		t.Errorf("got %q", got)
	}
}
