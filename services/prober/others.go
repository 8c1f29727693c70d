package prober

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/others"
)

// survey tries the other addresses of a run's host in the background, if package others says so. It takes no slot, and publishes nothing.
func (p *Prober) survey(ctx context.Context, run events.Run, probe *events.Probe) {
	if !others.Wanted(run, probe) {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	busy := p.queue.Waiting() > 0
	if p.closed || busy || !p.others.Start(run, probe, time.Now()) {
		return
	}
	p.runs.Go(func() {
		a := p.run(ctx, others.SurveyOf(p.withAddress(run)))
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
