package prober

import (
	"context"
	"net/netip"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
	"github.com/dmonitor/dmonitor/services/prober/uplink/proof"
)

// offlineReasons has the outputs of runs that abstain. They are the same for all checks, so that status folds them into one line.
var offlineReasons = map[proof.Verdict]string{
	proof.Offline:      "this node can't tell: it doesn't reach the Internet",
	proof.Unresolvable: "this node can't tell: its resolver didn't answer for other names either",
	proof.Unproven:     "this node can't tell: it has stopped before it knew whether it reaches the Internet",
}

// offlineReason returns why this node's own network may be to blame for the answer of a try; empty if it isn't.
func (p *Prober) offlineReason(ctx context.Context, run *checkRun, a *plugin.Answer) string {
	if a.Stopped {
		return ""
	}
	return offlineReasons[p.uplink.Judge(ctx, proof.Try{
		Run: run.Run, Interval: p.last.interval(run.Check), Vote: a.Status.Vote(), Probe: a.Probe,
		RunBegan: run.began, Began: a.Started, Ended: time.Now(),
	})]
}

// ping reports whether an address answers one ping.
func (p *Prober) ping(ctx context.Context, a netip.Addr) bool {
	run := events.Run{Plugin: "ping", Args: []string{a.String(), "--packets=1"}, Timeout: events.Millis(3 * time.Second)}
	return p.run(ctx, run).Status == events.OK
}
