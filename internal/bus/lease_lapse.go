package bus

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	askPart   = 6           // of the ttl: how long a member waits for the holder's answer
	lapseLook = time.Minute // the longest pause between two reads of a lease that nobody renews
)

// lapse does for a quiet lease what the server does for any other: it frees the lease one time to live after the last renewal. Every
// member runs one, with or without a scheduler.
type lapse struct {
	ttl   time.Duration
	heard atomic.Pointer[time.Time] // when the lease was last renewed, or may have been
	wake  chan struct{}             // has room for one

	read    func(context.Context) (leaseState, error)
	answers func(ctx context.Context, tenant string) bool
	free    func(ctx context.Context, rev uint64) error
}

// watchQuietLease confirms the writes of the scheduler's lease, and makes it lapse, until the bus is closed.
func (m *member) watchQuietLease() {
	l := &lease{b: m.Bus, name: events.LeaseScheduler}
	w := &lapse{ttl: quietTTL, wake: make(chan struct{}, 1), read: l.readHolder, free: l.free}
	w.answers = func(ctx context.Context, tenant string) bool {
		_, err := m.nc.RequestWithContext(ctx, l.tenantSubject(tenant), nil)
		return err == nil
	}
	w.hear()
	reconnected := w.hear
	if m.alone() { // The holder of a quiet lease is in this process or dead, so no renewal can have been missed.
		w.ttl, reconnected = aloneTTL, func() {}
		w.heard.Store(new(time.Now().Add(-aloneTTL)))
	}
	stop, err := l.subscribeToRenewals(func(string) { w.hear() }, func(tenant string) {
		if tenant != "" {
			w.hear()
			_ = m.nc.Publish(l.tenantSubject(tenant), []byte(m.o.Node)) // Without it, the next renewal is stored, too.
		}
	}, reconnected)
	if err == nil { // Otherwise this member confirms nothing.
		defer stop()
		w.run(m.closing)
	}
}

// hear notes a renewal.
func (w *lapse) hear() {
	w.heard.Store(new(time.Now()))
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

// run frees each quiet lease that is no longer renewed, until ctx ends.
func (w *lapse) run(ctx context.Context) {
	for ctx.Err() == nil {
		heard := w.heard.Load()
		if left := w.ttl - w.ttl/askPart - time.Since(*heard); left > 0 {
			sleep.For(ctx, left)
			continue
		}
		switch t, err := w.read(ctx); {
		case err != nil:
			sleep.For(ctx, quietTTL/retryPart)
		case t.held && t.quiet:
			w.end(ctx, t, heard)
		default: // A write that was heard may still be stored, after an election.
			select {
			case <-ctx.Done():
			case <-w.wake:
			case <-time.After(min(time.Since(*heard)/standPart, lapseLook)):
			}
		}
	}
}

// end frees a quiet lease when its time is up, unless its holder is alive: it may be this process that was frozen or cut off.
func (w *lapse) end(ctx context.Context, t leaseState, heard *time.Time) {
	ask, stop := context.WithTimeout(ctx, w.ttl/askPart)
	defer stop()
	if w.answers(ask, t.tenant) {
		w.hear()
		return
	}
	// If nobody is subscribed, the question fails at once.
	if sleep.For(ctx, w.ttl-time.Since(*heard)) && w.heard.Load() == heard && w.free(ctx, t.rev) != nil {
		sleep.For(ctx, quietTTL/retryPart)
	}
}
