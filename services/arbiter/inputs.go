package arbiter

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

// input is an input for one of the two state machines, with the time at which it reached this process.
type input struct {
	in      round.Input
	trouble trouble.Input // if in is nil; if both are nil, the log has been read and all of its events were queued
	trace   *events.Trace // instead of all that
	at      time.Time
}

// subscribe subscribes to everything that the arbiter needs. stop ends that, and is never nil.
func (a *Arbiter) subscribe(ctx context.Context) (stop func(), err error) {
	var subs []*bus.Subscription
	stop = func() {
		for _, s := range subs {
			s.Stop()
		}
		if a.results != nil {
			a.results.Stop()
		}
	}
	keep := func(s *bus.Subscription, err error) error {
		if err == nil {
			subs = append(subs, s)
		}
		return err
	}
	if err := keep(a.bus.SubscribeOutages(func(c bus.Committed) {
		if c.Alert == nil {
			a.put(ctx, committed(c))
		}
		a.hearing.committed(c)
	})); err != nil {
		return stop, err
	}
	if err := keep(bus.Subscribe(a.bus, events.AllPresence, func(p events.Presence) {
		a.formats.HandlePresence(p)
		a.starts.hear(&p)
		a.put(ctx, round.NodePresent{Presence: &p})
	})); err != nil {
		return stop, err
	}
	if a.results, err = a.subscribeResults(ctx); err != nil {
		return stop, err
	}
	if err := keep(bus.Subscribe(a.bus, events.AllTraces, func(t events.Trace) { a.putTrace(&t) })); err != nil {
		return stop, err
	}
	if err := keep(a.bus.SubscribeTroubles(func(c bus.CommittedTrouble) { a.putTrouble(ctx, committedTrouble(c)) })); err != nil {
		return stop, err
	}
	if err := keep(bus.Subscribe(a.bus, events.AllFindings, a.findings.published)); err != nil {
		return stop, err
	}
	hasOthers := func() bool { return len(a.there.nodes) != 1 || time.Since(a.began) < heardAfter }
	if err := keep(a.statistics.answer(ctx, a.do, hasOthers)); err != nil {
		return stop, err
	}
	if err := keep(a.bus.AnswerStates(func(r events.StatesRequest, send func(*events.States, bool) error) error {
		return a.answerStates(ctx, r, send)
	})); err != nil {
		return stop, err
	}
	a.bus.OnReconnect(a.wantReread)
	a.bus.OnReconnect(func() { a.findings.outdated.Store(true) })
	return stop, nil
}

func (a *Arbiter) subscribeResults(ctx context.Context) (*bus.Subscription, error) {
	return bus.Subscribe(a.bus, events.AllResults, func(r events.Result) { a.put(ctx, round.Arrived{Result: &r}) })
}

func committed(c bus.Committed) round.Committed {
	return round.Committed{Outage: &c.Outage, Seq: c.Seq}
}

// put queues an input for the state machine, and waits while the queue is full. There is one queue for all inputs, because their
// order matters: a result that arrived before an event must not be judged after it.
func (a *Arbiter) put(ctx context.Context, in round.Input) {
	a.enqueue(ctx, input{in: in, at: time.Now()})
}

func (a *Arbiter) putTrouble(ctx context.Context, in trouble.Input) {
	a.enqueue(ctx, input{trouble: in, at: time.Now()})
}

// putTrace queues a trace behind the result that caused it. It drops the trace if results need the room.
func (a *Arbiter) putTrace(t *events.Trace) {
	if len(a.inputs) > queue/2 {
		return
	}
	select {
	case a.inputs <- input{trace: t, at: time.Now()}:
	default:
	}
}

func (a *Arbiter) enqueue(ctx context.Context, i input) {
	select {
	case a.inputs <- i:
		return
	default:
		if _, ok := i.in.(round.Arrived); ok {
			a.slow.Add(1)
		}
	}
	select {
	case a.inputs <- i:
	case <-ctx.Done():
	}
}

func (a *Arbiter) wantReread() {
	select {
	case a.reread <- struct{}{}:
	default: // It was requested already.
	}
}

// followCatalog queues each new configuration. After the first one it reads the latest results, because without a configuration
// nobody knows to which checks they belong.
func (a *Arbiter) followCatalog(ctx context.Context, gap round.Slept) {
	first := true
	err := a.bus.FollowCatalog(ctx, func(c events.Catalog) {
		a.statistics.planned.configure(&c)
		a.catalog.Store(&c)
		a.alerts.Configure(c)
		a.hearing.configure(c)
		a.put(ctx, round.CatalogChanged{Checks: c.Definitions(), Paused: c.Paused, Off: c.Off})
		if first {
			first = false
			a.tasks.Go(func() { a.readHistory(ctx, gap) })
		}
	})
	if err != nil && ctx.Err() == nil {
		a.log.Error().Err(err).Msg("can't follow the configuration any more; the current one stays in force")
	}
}

// historyTries is how often the arbiter tries to read the latest results. It can do without: an interval later, every node has
// published a new one.
const historyTries = 5

func (a *Arbiter) readHistory(ctx context.Context, gap round.Slept) {
	defer func() { _ = a.do(ctx, func() { a.informed = true }) }() // It fails only when the arbiter stops.
	for try := 1; ; try++ {
		results, err := a.bus.LastResults(ctx)
		for _, r := range results {
			a.put(ctx, round.History{Result: &r.Result, Time: r.Time})
		}
		if !gap.To.IsZero() {
			gap.Looked = lastRuns(results, gap.To)
			a.put(ctx, gap)
		}
		if err == nil || ctx.Err() != nil {
			return
		}
		if try == historyTries {
			a.log.Warn().Err(err).Msg("can't read the latest results; continuing with new ones")
			return
		}
		if !sleep.For(ctx, time.Second) {
			return
		}
	}
}
