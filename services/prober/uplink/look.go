package uplink

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/services/prober/uplink/proof"
)

const (
	// lookLimit is how long a look waits for a reply.
	lookLimit = 3 * time.Second
	// headStart is how long the canary, and then each address, may be silent before the next address is tried.
	headStart = 250 * time.Millisecond
	// repeatAfter is how long the canary may be silent before a second one is sent. One lost packet must not make the node offline.
	repeatAfter = 500 * time.Millisecond
)

// start begins a look, if one is needed. The caller holds the lock.
func (w *Watch) start(ctx context.Context, l proof.Look) {
	if l.Begins.IsZero() || w.closed {
		return
	}
	w.tasks.Go(func() {
		if sleep.For(ctx, time.Until(l.Begins)) {
			w.look(ctx, l)
		}
	})
}

func (w *Watch) look(ctx context.Context, l proof.Look) {
	limited, cancel := context.WithTimeout(ctx, lookLimit)
	defer cancel()
	began := time.Now()

	var connected atomic.Bool
	var replies atomic.Int32
	var connections sync.WaitGroup
	needed, stopConnecting := context.WithCancel(limited)
	defer stopConnecting()
	for i, peer := range l.Peers {
		connections.Go(func() {
			if !sleep.For(needed, time.Duration(i+1)*headStart) || !w.o.Network.Replies(needed, peer.AddrPort) {
				return
			}
			if isSecond := replies.Add(1) > 1; isSecond || !peer.MayBeOwn {
				stopConnecting()
				connected.Store(true)
				w.record(func(s *proof.State) { s.Reached(l.Begins, true) })
			}
		})
	}
	answer := w.askCanary(limited)
	answered := answer != proof.NoAnswer
	if answered {
		stopConnecting()
		w.record(func(s *proof.State) {
			s.Answered(l.Begins, answer)
			s.Reached(l.Begins, true)
		})
	}
	connections.Wait()

	if answered || ctx.Err() != nil {
		return
	}
	if stoodStill := time.Since(began) > lookLimit+time.Second; stoodStill { // The replies may have come in time.
		w.look(ctx, l)
		return
	}
	own := w.o.Network.Own() // A provider may have given the home network another prefix.
	w.record(func(s *proof.State) {
		s.SetOwn(own)
		s.Answered(l.Begins, answer)
		s.Reached(l.Begins, connected.Load())
	})
}

func (w *Watch) askCanary(ctx context.Context) proof.Answer {
	ctx, cancel := context.WithCancel(ctx)
	second := make(chan bool, 1)
	go func() {
		answered := sleep.For(ctx, repeatAfter) && w.o.Network.AnswersCanary(ctx)
		if answered {
			cancel()
		}
		second <- answered
	}()
	first := w.o.Network.AnswersCanary(ctx)
	cancel()
	switch repeated := <-second; {
	case first:
		return proof.AtOnce
	case repeated:
		return proof.WhenRepeated
	}
	return proof.NoAnswer
}
