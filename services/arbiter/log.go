package arbiter

import (
	"context"
	"errors"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

const (
	// logPatience is how long an arbiter waits at the start until it can read the log. It is safe to continue without, because
	// the log refuses an event that doesn't follow its last one. Waiting longer would delay handling nodes and results.
	logPatience = 5 * time.Second
	// proposeWait bounds the reading of the log after an attempt to write an event. For a trouble it includes the attempt.
	proposeWait = 15 * time.Second
)

// adoptLog reads which outages are open, before anything is decided.
func (a *Arbiter) adoptLog(ctx context.Context) {
	try, stop := context.WithTimeout(ctx, logPatience)
	defer stop()
	for {
		last, troubles, err := a.readLogs(try, &followedLog{})
		if err == nil {
			a.messages.starting = true
			for _, c := range last {
				a.apply(ctx, committed(c), time.Now())
			}
			for _, in := range troubles {
				a.applyTrouble(ctx, in)
			}
			a.messages.starting = false
			a.logRead = true
			a.messages.started(round.Overview(a.state), trouble.Open(a.troubles))
			return
		}
		if !sleep.For(try, time.Second) {
			if ctx.Err() == nil {
				a.log.Warn().Err(err).Msg("can't read the log of outages yet; continuing without it and retrying")
			}
			return
		}
	}
}

// readLogs reads the last event of each check and of each trouble.
func (a *Arbiter) readLogs(ctx context.Context, log *followedLog) (map[events.Check]bus.Committed, []trouble.Input, error) {
	last, err := a.readOutages(ctx, log)
	if err != nil {
		return nil, nil, err
	}
	troubles, err := a.readTroubles(ctx)
	return last, troubles, err // Use what could be read.
}

// followLog reads the log again regularly and after every reconnect. After a reconnect it also retries all proposals at once.
// Events that are known already change nothing.
func (a *Arbiter) followLog(ctx context.Context) {
	soon := time.NewTimer(rereadSoon)
	defer soon.Stop()
	every := time.NewTicker(rereadEvery)
	defer every.Stop()
	logged := false
	var log followedLog
	for {
		select {
		case <-ctx.Done():
			return
		case <-soon.C:
		case <-every.C:
		case <-a.reread:
			a.put(ctx, round.Retry{})
			log.Rewind()
		}
		last, troubles, err := a.readLogs(ctx, &log)
		if err != nil {
			a.log.Debug().Err(err).Msg("can't read the log of outages; retrying")
		}
		for _, c := range last {
			a.put(ctx, committed(c))
		}
		for _, in := range troubles {
			a.putTrouble(ctx, in)
		}
		if err == nil && !logged {
			logged = true
			a.putTrouble(ctx, nil)
		}
		if last != nil {
			for _, lost := range a.findLost(ctx, last, a.lastByLeader, logPatience) {
				a.put(ctx, lost)
			}
		}
	}
}

// propose writes an event, and returns the outcome for the state machine. If another event was first, or the outcome is unknown, it
// reads the log, so that the state machine knows the truth before the next attempt.
func (a *Arbiter) propose(ctx context.Context, d round.Decision, failed round.ProposalFailed) []round.Input {
	if d.Kind == round.ProposeRemoved {
		if err := a.stored.lacks(ctx, d.Check, a.bus.WholeCatalog); err != nil {
			a.log.Debug().Err(err).Int("try", d.Try).Msg("a check seems to be removed, but that isn't certain; its outage stays open for now")
			return []round.Input{failed}
		}
	}
	if !a.awaitClock(ctx) {
		return []round.Input{failed}
	}
	seq, err := a.bus.Propose(ctx, *d.Outage, d.Last)
	if err == nil {
		a.metrics.committed(d.Outage)
		return []round.Input{round.Committed{Outage: d.Outage, Seq: seq}}
	}
	if !errors.Is(err, bus.ErrConflict) {
		a.messages.notWritten(d, err)
	}
	try, stop := context.WithTimeout(ctx, proposeWait)
	defer stop()
	last, readErr := a.bus.LastOutage(try, d.Check)
	switch {
	case readErr != nil && !errors.Is(readErr, bus.ErrNotFound):
	case errors.Is(err, bus.ErrConflict) && last.Seq < d.Last:
		return []round.Input{rewound(d.Check, last, d.Last), failed}
	case last.Seq > 0: // With ErrNotFound, the event is of a newer version.
		return []round.Input{committed(last), failed}
	}
	return []round.Input{failed}
}
