package bus

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The scheduler's lease is always held, and each stored renewal costs every node a write to its disk. So while all is well, the lease is
// quiet: it is stored for minutes, and its holder renews it with plain messages. A competitor that hears none for the usual time to live,
// and gets no answer when it asks, takes the lease by compare-and-swap.
//
// A holder that isn't heard doesn't know that, so there may be two for a few seconds. Two schedulers do no harm. No other lease is ever quiet.
//
// All is well while the holder is connected to all members, its writes are quick, and a competitor has confirmed the last write. Otherwise
// it stores each renewal. So members that can't hear each other don't take the lease in turns, and a holder without a majority loses it.
// Older versions would wait for the minutes to pass, but they never confirm: somebody else is there to take over.
const (
	quietLife  = 15 * time.Minute // the time to live of a quiet lease in its bucket
	quietRenew = 14 * time.Minute // how often it is stored again
	askPart    = 6                // of the ttl: how long a competitor waits for the holder's answer

	// headerQuiet marks a lease that is stored for longer than its holder relies on it.
	headerQuiet = "Dmonitor-Quiet"
)

// quiet is what a competitor knows for a lease that may be quiet.
type quiet struct {
	heard     atomic.Pointer[time.Time] // when another competitor last wrote or renewed, or when this one began to listen
	confirmed atomic.Bool               // a competitor that would take over has heard our last write
	contested atomic.Bool               // another one has written or renewed since our last write
	stored    time.Time                 // when our last write began, if it was a quiet one and succeeded
}

// renewalSubject is for plain renewals. Their body is the tenant.
func (l *lease) renewalSubject() string { return events.SubjectLeases + l.name }

// tenantSubject is for confirmations to one holder, and with a reply subject for the question whether it still holds the lease.
func (l *lease) tenantSubject(tenant string) string { return l.renewalSubject() + "." + tenant }

// listen hears what other competitors write and renew, and confirms their writes.
func (l *lease) listen() (stop func(), err error) {
	hear := func(tenant string) (other bool) {
		if tenant == l.tenant || tenant == "" {
			return false
		}
		now := time.Now()
		l.quiet.heard.Store(&now)
		l.quiet.contested.Store(true)
		l.renewal.Store(&now)
		return true
	}
	l.quiet.heard.Store(new(time.Now()))
	return subscribeAll(
		func() (*Subscription, error) {
			return l.b.subscribe(l.renewalSubject(), func(msg *nats.Msg) error {
				hear(string(msg.Data))
				return nil
			})
		},
		func() (*Subscription, error) {
			return l.b.subscribe(kvKey(events.BucketLeases, l.name), func(msg *nats.Msg) error {
				if tenant := msg.Header.Get(headerTenant); hear(tenant) {
					_ = l.b.nc.Publish(l.tenantSubject(tenant), nil) // Without it, the next renewal is stored, too.
				}
				return nil
			})
		},
	)
}

// answer accepts confirmations, and answers competitors until held ends.
func (l *lease) answer(held context.Context) {
	if l.quiet == nil {
		return
	}
	l.quiet.stored = time.Time{}
	l.quiet.confirmed.Store(false)
	s, err := l.b.subscribe(l.tenantSubject(l.tenant), func(msg *nats.Msg) error {
		if msg.Reply == "" {
			l.quiet.confirmed.Store(true)
		} else {
			_ = msg.Respond(nil) // Without it, the competitor takes over.
		}
		return nil
	})
	if err == nil { // Otherwise nothing is confirmed, and each renewal is stored.
		context.AfterFunc(held, s.Stop)
	}
}

// isAbandoned reports whether a quiet lease may be taken from its holder.
func (l *lease) isAbandoned(ctx context.Context, t tenancy) bool {
	if l.quiet == nil || !t.quiet {
		return false
	}
	wait, heard := l.ttl/askPart, l.quiet.heard.Load()
	if time.Since(*heard) < l.ttl-wait {
		return false
	}
	// It may be this process that was frozen or cut off.
	ask, stop := context.WithTimeout(ctx, wait)
	defer stop()
	if _, err := l.b.nc.RequestWithContext(ask, l.tenantSubject(t.tenant), nil); err == nil {
		return false
	}
	// If nobody is subscribed, the request fails at once.
	return sleep(ctx, l.ttl-time.Since(*heard)) == nil && l.quiet.heard.Load() == heard
}

// isCalm reports whether the lease may be quiet, as far as the members and the lines are concerned.
func (l *lease) isCalm() bool {
	return l.quiet != nil && l.life == l.least && l.b.membership.complete()
}

// renewQuietly renews the lease with a plain message if that is enough, and reports whether it did.
func (l *lease) renewQuietly() bool {
	return l.isCalm() && time.Since(l.quiet.stored) < quietRenew && !l.quiet.contested.Load() &&
		l.b.nc.Publish(l.renewalSubject(), []byte(l.tenant)) == nil
}

// storeRenewal writes a renewal, as a quiet one if all is well.
func (l *lease) storeRenewal(ctx context.Context) (uint64, error) {
	q := l.quiet
	if q == nil {
		return l.write(ctx, l.rev, false)
	}
	q.stored = time.Time{}
	q.contested.Store(false)
	began, isQuiet := time.Now(), q.confirmed.Swap(false) && l.isCalm()
	rev, err := l.write(ctx, l.rev, isQuiet)
	if isQuiet && err == nil {
		q.stored = began
	}
	return rev, err
}
