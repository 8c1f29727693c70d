package standing

import (
	"net/netip"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func failed(address string, phase events.Phase, fault events.Fault) *events.Probe {
	return &events.Probe{Address: netip.MustParseAddr(address), Failed: phase, Fault: fault}
}

func TestWhatAFailureShows(t *testing.T) {
	t.Parallel()
	silent, reached, nothing := Reach{Silent: true}, Reach{Reached: true}, Reach{}
	timeout := func(address string) *events.Probe { return failed(address, events.PhaseConnect, events.FaultTimeout) }
	noName := &events.Probe{Failed: events.PhaseName, Fault: events.FaultNoName}
	redirected := timeout("10.0.0.7")
	redirected.Elsewhere = true
	for rule, c := range map[string]struct {
		host   string
		status events.Status
		probe  *events.Probe
		want   Reach
	}{
		"a private address is silent":   {"nas.example.com", events.Timeout, timeout("192.168.7.20"), silent},
		"so is one of Tailscale":        {"nas", events.Timeout, timeout("100.101.1.2"), silent},
		"a router's unreachable is too": {"nas", events.Fail, failed("fd00::7", events.PhaseConnect, events.FaultUnreachable), silent},
		"a public address isn't":        {"www", events.Timeout, timeout("203.0.113.7"), nothing},
		"nor is loopback":               {"127.0.0.1", events.Timeout, timeout("127.0.0.1"), nothing},
		"nor the target of a redirect":  {"www", events.Timeout, redirected, nothing},
		"a refusal is a reply":          {"nas", events.Fail, failed("10.0.0.7", events.PhaseConnect, events.FaultRefused), reached},
		"so is a connection that hangs": {"nas", events.Timeout, failed("10.0.0.7", events.PhaseAnswer, events.FaultTimeout), reached},
		"a private name is unknown":     {"NAS.lan:8096", events.Fail, noName, silent},
		"so is one without a domain":    {"nas", events.Fail, noName, silent},
		"a public name should be known": {"www.example.com", events.Fail, noName, nothing},
		"another plugin times out":      {"10.0.0.7:22", events.Timeout, nil, silent},
		"its FAIL may be a reply":       {"10.0.0.7", events.Fail, nil, nothing},
		"its host's name says nothing":  {"nas.example.com", events.Timeout, nil, nothing},
	} {
		var got Reach
		got.Note(c.host, c.status, c.probe)
		if got != c.want {
			t.Errorf("%s: %+v, want %+v", rule, got, c.want)
		}
	}
}

func TestANodeHasReachedAHostForGood(t *testing.T) {
	t.Parallel()
	var r Reach
	r.Note("10.0.0.7", events.Warning, nil)
	r.Note("10.0.0.7", events.Timeout, nil)
	r.Note("10.0.0.7", events.Unknown, nil)
	if !r.Reached || !r.Silent {
		t.Errorf("after a pass, silence and an abstention: %+v", r)
	}
}
