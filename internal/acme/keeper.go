package acme

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
)

const (
	// rereadEvery is how often a node compares its copy with the cluster's record while nothing happens.
	rereadEvery = time.Minute
	// leaseLife outlasts an election, which would otherwise end an order.
	leaseLife = 20 * time.Second
)

// keeper keeps the certificate of one name.
type keeper struct {
	*shared
	m    *Manager
	name string
}

// tend keeps a copy and the cluster's record alike until ctx ends. It calls look once per tick, which reports whether the record may
// change soon.
func tend(ctx context.Context, s *shared, look func() bool) {
	var read time.Time
	ring := s.o.Key()
	for {
		soon := look != nil && look()
		if now := s.o.Key(); soon || now != ring || time.Since(read) > rereadEvery {
			ring, read = now, time.Now()
			if s.update(ctx, nil) != nil { // Others report a missing majority.
				read = read.Add(busTimeout - rereadEvery)
			}
		}
		if !sleep.For(ctx, tick) {
			return
		}
	}
}

// run orders whenever that is due, and reports the name's problem, until ctx ends. It competes for the lease only then, so an idle cluster
// writes nothing.
func (k *keeper) run(ctx context.Context) {
	problem, wanted := "certificate for "+k.name, time.Now()
	defer k.o.Problems.Resolve(problem)
	var competing sync.WaitGroup
	defer competing.Wait()
	var busy atomic.Bool
	tend(ctx, k.shared, func() bool {
		s, r, now := k.m.state.Load(), k.now.Load(), time.Now()
		if s.names[k.name] != k {
			return false // It is about to be stopped.
		}
		if p, ok := r.problem(k.name, s.settings, wanted, now); ok {
			k.o.Problems.Report(problem, p)
		} else {
			k.o.Problems.Resolve(problem)
		}
		due := !now.Before(r.due(s.settings))
		if due && busy.CompareAndSwap(false, true) {
			competing.Go(func() { defer busy.Store(false); k.compete(ctx) })
		}
		return due || r.ordering(now)
	})
}

// compete waits for the name's lease, and makes one attempt with it.
func (k *keeper) compete(ctx context.Context) {
	ctx, done := context.WithCancel(ctx)
	defer done()
	_ = k.o.Bus.HoldLease(ctx, "certificate-"+k.id, k.o.Node, leaseLife, func(ctx context.Context, _ uint64) error { // It ends with ctx.
		defer done()
		k.attempt(ctx)
		return nil
	})
}

// attempt orders a certificate, if that is still due.
func (k *keeper) attempt(ctx context.Context) {
	s, due := k.m.state.Load(), false
	err := k.update(ctx, func(r *record) {
		if due = s.names[k.name] == k && !time.Now().Before(r.due(s.settings)); !due {
			return
		}
		if r.Authority != s.Authority {
			r.attempts = attempts{}
		}
		r.Tries, r.Tried, r.Authority, r.Edited = r.Tries+1, time.Now(), s.Authority, s.edited
	})
	if err != nil || !due {
		return
	}
	k.o.Log.Info().Msgf("ordering a certificate for %s from %s", k.name, s.Authority)
	limited, stop := context.WithTimeout(ctx, orderTimeout)
	defer stop()
	got, err := (&order{name: k.name, set: s.settings, record: k.shared, account: s.account}).run(limited)
	switch {
	case err == nil:
		k.o.Log.Info().Msgf("got a certificate for %s, valid until %s", k.name, when(got.Until))
		k.issued(got)
		_ = k.update(ctx, nil) // If that fails, tend stores it later.
	case ctx.Err() == nil:
		_ = k.update(ctx, func(r *record) { r.failed(k.name, err, time.Now()) }) // The attempt is stored already, and so is the pause.
		k.o.Log.Warn().Err(err).Msgf("can't get a certificate for %s", k.name)
	}
}
