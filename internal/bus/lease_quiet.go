package bus

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// The scheduler's lease is always held, and each stored renewal costs every node a write to its disk. So while all is well, the lease is
// quiet: it is stored for minutes, and its holder renews it with plain messages. When those end, the members make it lapse; see
// lease_lapse.go. So whoever reads the lease or competes for it needn't know that it is quiet, and may be of an older version.
//
// A holder that isn't heard doesn't know that, so there may be two for a few seconds. Two schedulers do no harm. No other lease is ever quiet.
//
// All is well while the holder is in a member that is connected to all others, its writes are quick, and each of the others has confirmed the
// last write, which older versions never do. Otherwise the holder stores each renewal. So every majority has a member that makes the lease
// lapse, members that can't hear each other don't take it in turns, and a holder without a majority loses it.
const (
	quietTTL   = 3 * time.Second  // what a holder must ask for: the members count with it
	quietLife  = 15 * time.Minute // the time to live of a quiet lease in its bucket
	quietRenew = 14 * time.Minute // how often it is stored again

	// headerQuiet marks a lease that is stored for longer than its holder relies on it.
	headerQuiet = "Dmonitor-Quiet"
)

// quiet is what a competitor knows for a lease that may be quiet.
type quiet struct {
	confirmed sync.Map     // the keys are the names of the members that have heard our last write
	doubted   atomic.Bool  // since our last write, somebody else has written or renewed, or messages may have been lost
	stored    clockReading // when our last write began, if it was a quiet one and succeeded
}

// renewalSubject is for plain renewals. Their body is the tenant.
func (l *lease) renewalSubject() string { return events.SubjectLeases + l.name }

// tenantSubject is for confirmations to one holder, whose body is the member's name. With a reply subject, it is for the question whether
// that holder still has the lease.
func (l *lease) tenantSubject(tenant string) string { return l.renewalSubject() + "." + tenant }

// subscribeToRenewals calls renewed for each plain renewal, and written for each attempt to write. That has no tenant if it frees the lease.
func (l *lease) subscribeToRenewals(renewed, written func(tenant string), reconnected func()) (stop func(), err error) {
	unsubscribe, err := subscribeAll(
		func() (*Subscription, error) {
			return l.b.subscribe(l.renewalSubject(), func(msg *nats.Msg) error {
				renewed(string(msg.Data))
				return nil
			})
		},
		func() (*Subscription, error) {
			return l.b.subscribe(kvKey(events.BucketLeases, l.name), func(msg *nats.Msg) error {
				written(msg.Header.Get(headerTenant))
				return nil
			})
		},
	)
	if err != nil {
		return nil, err
	}
	forget := l.b.onReconnect(func(missed) { reconnected() })
	return func() { forget(); unsubscribe() }, nil
}

// listen hears what others do with the lease.
func (l *lease) listen() (stop func(), err error) {
	written := func(tenant string) {
		if tenant != l.tenant {
			l.quiet.doubted.Store(true)
		}
	}
	return l.subscribeToRenewals(func(tenant string) {
		written(tenant)
		if tenant != l.tenant {
			l.renewal.Store(new(time.Now()))
		}
	}, written, func() { // A member may have come back with another version.
		l.quiet.confirmed.Clear()
		l.quiet.doubted.Store(true)
	})
}

// answer accepts the members' confirmations, and answers their questions until held ends.
func (l *lease) answer(held context.Context) {
	if l.quiet == nil {
		return
	}
	l.quiet.stored = clockReading{}
	l.quiet.confirmed.Clear()
	s, err := l.b.subscribe(l.tenantSubject(l.tenant), func(msg *nats.Msg) error {
		if msg.Reply == "" {
			l.quiet.confirmed.Store(string(msg.Data), true)
		} else {
			_ = msg.Respond(nil) // Without it, the lease lapses.
		}
		return nil
	})
	if err == nil { // Otherwise nothing is confirmed, and each renewal is stored.
		context.AfterFunc(held, s.Stop)
	}
}

// isCalm reports whether the lease may be quiet, as far as the members and the lines are concerned.
func (l *lease) isCalm() bool {
	return l.quiet != nil && l.life == l.least && l.b.membership.complete()
}

// isConfirmed reports whether all other members have heard our last write.
func (l *lease) isConfirmed() bool {
	for _, name := range l.b.membership.here() {
		if _, ok := l.quiet.confirmed.Load(name); !ok {
			return false
		}
	}
	return true
}

// renewQuietly renews the lease with a plain message if that is enough, and reports whether it did.
func (l *lease) renewQuietly() bool {
	return l.isCalm() && l.quiet.lasts(readClocks()) && l.b.nc.Publish(l.renewalSubject(), []byte(l.tenant)) == nil
}

// lasts reports whether our last write still holds the lease. The bus ends its life by the wall clock, which somebody may have set forward.
func (q *quiet) lasts(now clockReading) bool {
	age := max(now.up-q.stored.up, now.wall.Sub(q.stored.wall))
	return age < quietRenew && !q.doubted.Load()
}

// storeRenewal writes a renewal, as a quiet one if all is well.
func (l *lease) storeRenewal(ctx context.Context) (uint64, error) {
	q := l.quiet
	if q == nil {
		return l.write(ctx, l.rev, false)
	}
	q.stored = clockReading{}
	q.doubted.Store(false)
	began, isQuiet := readClocks(), l.isConfirmed() && l.isCalm()
	q.confirmed.Clear()
	rev, err := l.write(ctx, l.rev, isQuiet)
	if isQuiet && err == nil {
		q.stored = began
	}
	return rev, err
}
