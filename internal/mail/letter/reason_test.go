package letter

import (
	"net/netip"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestReasonComesFromANodeThatReachesAPrivateHost(t *testing.T) {
	silent := &events.Probe{Address: netip.MustParseAddr("192.168.1.20"), Failed: events.PhaseConnect, Fault: events.FaultTimeout}
	o := events.Outage{Votes: []events.NodeVote{
		{Node: "fra", Vote: events.Down, Output: "no answer", Probe: silent},
		{Node: "home", Vote: events.Down, Output: "503"},
	}}
	if got := firstOutput(o); got != "503" {
		t.Errorf("the reason is %q", got)
	}
	o.Votes = o.Votes[:1]
	if got := firstOutput(o); got != "no answer" {
		t.Errorf("without another vote, the reason is %q", got)
	}
}
