package prober

import (
	"context"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/prober/admit"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
)

func (p *Prober) handleJob(ctx context.Context, j events.Job) {
	now := time.Now()
	p.last.recordRequest(j.Check, j.Interval.Duration(), now)
	if p.last.givesWay(&j, now) && p.o.HasBacklog != nil && p.o.HasBacklog() {
		return
	}
	p.enqueue(ctx, &admit.Request{Run: j.Run, ID: j.ID, Owner: j.Owner, Hurried: j.Hurried, Due: j.Due, Arrived: now, MaxWait: j.Interval.Duration()})
}

func (p *Prober) handleConfirmation(ctx context.Context, c events.Confirmation) {
	if !slices.Contains(c.Nodes, p.o.Node) {
		if sent, ok := p.last.takeStarter(c.Check, c.ID); ok {
			p.dispatch(ctx, func(now time.Time) { p.queue.RoundBegan(now.Sub(sent), now) })
		}
		return
	}
	p.outbox.confirm(c.Check)
	p.traces.Confirm(ctx, c)
	p.enqueue(ctx, &admit.Request{
		Run: c.Run, ID: events.ConfirmedID(c.ID, p.o.Node), Confirms: c.ID, Owner: c.Owner,
		Arrived: time.Now(), MaxWait: c.Timeout.Duration() + confirmSlack,
	})
}

// enqueue queues a request, unless its id has arrived before.
func (p *Prober) enqueue(ctx context.Context, o *admit.Request) {
	p.dispatch(ctx, func(time.Time) {
		if !p.closed && !p.recent.has(o.ID, o.Arrived) {
			p.recent.add(o.ID, o.Arrived)
			p.queue.Add(o)
		}
	})
}

// dispatch calls change under the lock. Then it starts, stops and drops what the queue says.
func (p *Prober) dispatch(ctx context.Context, change func(now time.Time)) {
	p.mu.Lock()
	now := time.Now()
	change(now)
	for !p.closed && ctx.Err() == nil {
		o, victim := p.queue.Next(now)
		if victim != nil {
			p.stops[victim]()
			continue
		}
		if o == nil {
			break
		}
		own, stop := context.WithCancel(ctx)
		p.stops[o] = stop
		p.runs.Go(func() {
			defer stop()
			p.runCheck(ctx, own, o)
		})
	}
	if p.queue.Waiting() > 0 && !p.closed && !p.looking {
		p.looking = true
		time.AfterFunc(admit.LookEvery, func() { p.dispatch(ctx, func(time.Time) { p.looking = false }) })
	}
	dropped := p.queue.Dropped()
	p.mu.Unlock()
	p.abstain(dropped)
}

// answer runs a request's plugin.
func (p *Prober) answer(ctx, own context.Context, o *admit.Request) plugin.Answer {
	if why := p.withheldReason(admit.Program(o.Run)); why != "" {
		return noAnswer(Withheld + " (" + why + ")")
	}
	if o.Watched() {
		own = plugin.WithWatcher(own, func(computes bool) {
			p.dispatch(ctx, func(now time.Time) { p.queue.Computes(o, computes, now) })
		})
	}
	run := o.Run
	run.Timeout = events.Millis(o.Limit)
	return p.run(own, run)
}

// noAnswer stands for a plugin that is not run.
func noAnswer(why string) plugin.Answer {
	return plugin.Answer{Status: events.Unknown, Output: why, Started: time.Now()}
}

// result returns the result of a request.
func (p *Prober) result(o *admit.Request, a *plugin.Answer) events.Result {
	return events.Result{
		ID: o.ID, Confirms: o.Confirms, Node: p.o.Node, Site: p.o.Site, Check: o.Check,
		Status: a.Status, Output: a.Output, Detail: a.Detail, Perf: a.Perf, AwaitsBeat: a.AwaitsBeat,
		Due: o.Due, Started: a.Started.UTC(), Elapsed: events.Millis(a.Elapsed), Response: a.Response(), Probe: a.Probe, Reply: a.Reply,
	}
}
