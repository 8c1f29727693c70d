package prober

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/others"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
)

// survey tries the other addresses of a run's host in the background, if the plugin and package others say so.
// It takes no slot, and publishes nothing.
func (p *Prober) survey(ctx context.Context, run events.Run, v plugin.Verdict) {
	if !v.Repeatable || !others.Wanted(run, v.Probe) {
		return
	}
	if !others.IsUsableAt(p.last.interval(run.Check)) {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	busy := p.queue.Waiting() > 0
	if p.closed || busy || !p.others.Start(run, v.Probe, time.Now()) {
		return
	}
	p.runs.Go(func() {
		a := p.run(ctx, others.SurveyOf(run))
		timeout := run.Timeout.Duration()
		heldUp := stallReason(a.Elapsed, timeout) != "" || a.Usage.Waited > timeout/2 // Then an address may have timed out by this node's fault.
		if a.Stopped || heldUp {
			a.Probe = nil
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		p.others.Done(run.Check, a.Probe)
	})
}
