package bus

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"math"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/base/ticker"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Lease timing, as parts of the time to live (ttl). A holder renews three times per ttl. Its function must stop at four fifths
// of it; the last fifth is its time to return. Competitors receive the renewals, which are ordinary messages. While they do, they
// read the lease only now and then. Otherwise they read it four times per ttl, so that one of them replaces a dead holder after at
// most one and a quarter.
const (
	MinLease   = time.Second // the server counts a message's time to live in seconds
	renewPart  = 3
	standPart  = 4
	silentPart = 2  // after this part of the ttl without a renewal, competitors check
	readAnyway = 40 // after so many parts in which there were renewals: they may be refused
	retryPart  = 12
	trustTenth = 8
	letGoWait  = 3 * time.Second
	commitWait = 50 * time.Millisecond // from the message that gives up a lease until it is stored
)

// aloneTTL is the time to live of a lease that a lone member's own process holds, if the caller wants a shorter one. This process and
// the lease's store end together, so nobody can take over any sooner, and each renewal is written to the disk. After the next start
// the lease is free at once: its holder was in a process that has ended, since a data folder has one process at a time.
const aloneTTL = 30 * time.Second

const (
	// headerTenant distinguishes one call of HoldLease from another one with the same holder.
	headerTenant = "Dmonitor-Tenant"
	// headerProcess has the process of the lone member in which the holder is; without it, the holder is elsewhere.
	headerProcess = "Dmonitor-Process"
)

// HoldLease competes for a lease until ctx ends, and runs lead whenever it holds the lease. fence is the revision of the
// take-over. It always grows from one holder to the next.
//
// lead's context ends with ctx, and at the latest 0.8*ttl after the start of the last successful renewal, by this process's
// monotonic clock. On the bus, a message's time to live begins later and isn't shorter. So there is one holder at a time, if
// lead returns within 0.2*ttl after its context ends and the machine isn't suspended. The clock of a suspended machine stands
// still; the fence protects against that. When lead returns, HoldLease gives the lease up, so that another competitor can take
// it at once. It logs an error of lead, and competes again after a pause.
//
// While nothing can be written to the bus, the lease expires and nobody holds it. ttl must be MinLease or more. With 3 s,
// another competitor replaces a dead holder within 4 s, or within 9 s if an election is needed first. For a holder in the process of a
// lone member, ttl is 30 s or more. It is also longer for a holder whose writes take long; see lifeFor.
//
// events.LeaseScheduler is an exception: when its holder is cut off, it may have two for a few seconds. See lease_quiet.go.
func (b *Bus) HoldLease(ctx context.Context, name, holder string, ttl time.Duration, lead func(ctx context.Context, fence uint64) error) error {
	if ttl < MinLease {
		return fmt.Errorf("hold lease %s: ttl %v: want %v or more", name, ttl, MinLease)
	}
	if err := events.ValidateNode(name); err != nil {
		return fmt.Errorf("hold lease: %w", err)
	}
	l := &lease{b: b, name: name, holder: holder, tenant: rand.Text(), ttl: ttl, least: ttl, freed: make(chan struct{}, 1)}
	if b.membership.alone() {
		l.process, l.least = b.process, max(ttl, aloneTTL)
	}
	l.life = l.least
	if name == events.LeaseScheduler && ttl == quietTTL {
		l.quiet = &quiet{}
		stop, err := l.listen()
		if err != nil {
			return fmt.Errorf("hold lease %s: %w", name, err)
		}
		defer stop()
	}
	defer l.ignoreRenewals()
	for {
		since, err := l.acquire(ctx)
		switch {
		case err == nil:
			l.trouble = episode{}
			l.ignoreRenewals()
			l.hold(ctx, since, lead)
		case errors.Is(err, ErrConflict):
			l.trouble = episode{}
			l.watchRenewals()
		case ctx.Err() == nil:
			l.warn(err, time.Now())
		}
		for again, n := true, 0; again; n++ {
			if err := l.wait(ctx); err != nil {
				return err
			}
			again = n < readAnyway && l.renewedLately(time.Now())
		}
	}
}

// LeaseHolder returns the holder of a lease, or "" if nobody holds it.
func (b *Bus) LeaseHolder(ctx context.Context, name string) (string, error) {
	m, err := b.lastFromLeader(ctx, kvStream+events.BucketLeases, kvKey(events.BucketLeases, name))
	switch {
	case errors.Is(err, ErrNotFound):
		return "", nil
	case err != nil:
		return "", fmt.Errorf("read lease %s: %w", name, err)
	case m.deleted():
		return "", nil
	}
	return string(m.data), nil
}

// lease is one competitor for a lease.
type lease struct {
	b            *Bus
	name, holder string
	tenant       string
	process      string        // for headerProcess; empty if this process isn't a lone member
	ttl          time.Duration // how soon a dead holder has to be replaced
	least        time.Duration // ttl, or aloneTTL
	life         time.Duration // for how long the next write gives us the lease: least or more; see lifeFor
	rev          uint64        // of our last write
	trouble      episode
	quiet        *quiet                    // nil if this lease is never quiet
	renewals     *Subscription             // while somebody else holds the lease
	freed        chan struct{}             // has room for one; filled when the holder gives the lease up
	renewal      atomic.Pointer[time.Time] // when the latest one arrived; nil: none did, or the lease was given up since
}

// watchRenewals notes from now on when somebody writes to the lease.
func (l *lease) watchRenewals() {
	if l.renewals != nil {
		return
	}
	s, err := l.b.subscribe(kvKey(events.BucketLeases, l.name), func(msg *nats.Msg) error {
		if msg.Header.Get(headerOperation) != "" {
			l.renewal.Store(nil)
			select {
			case l.freed <- struct{}{}:
			default:
			}
			return nil
		}
		now := time.Now()
		l.renewal.Store(&now)
		return nil
	})
	if err == nil { // Otherwise this competitor reads the lease, and tries again.
		l.renewals = s
	}
}

func (l *lease) ignoreRenewals() {
	if l.renewals != nil {
		l.renewals.Stop()
		l.renewals = nil
	}
	l.renewal.Store(nil)
}

// renewedLately reports whether the lease was surely held a moment ago, so that there is no need to read it.
func (l *lease) renewedLately(now time.Time) bool {
	at := l.renewal.Load()
	return at != nil && now.Sub(*at) < l.ttl/silentPart
}

// wait waits until the lease may be free, or until it should have been renewed again.
func (l *lease) wait(ctx context.Context) error {
	pause := l.ttl / standPart
	if l.renewedLately(time.Now()) {
		pause = ticker.Until(l.ttl / renewPart)
	}
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-l.freed:
		sleep.For(ctx, commitWait)
		return ctx.Err()
	case <-time.After(pause):
		return nil
	}
}

// warn logs that this process can't compete for the lease. An election takes up to 9 s and is no trouble.
func (l *lease) warn(err error, now time.Time) {
	level := zerolog.DebugLevel
	if l.trouble.due(now) {
		level = zerolog.WarnLevel
	}
	l.b.log.WithLevel(level).Err(err).Msgf("can't compete for the lease %q; trying again", l.name)
}

// leaseState is the state of a lease in its bucket.
type leaseState struct {
	rev  uint64 // of the latest message, 0 if there is none; a take-over expects it
	held bool   // neither given up nor lapsed
	ours bool   // held, and written by this competitor

	tenant string // who wrote it
	quiet  bool   // see headerQuiet
}

func (l *lease) readHolder(ctx context.Context) (leaseState, error) {
	m, err := l.b.lastFromLeader(ctx, kvStream+events.BucketLeases, kvKey(events.BucketLeases, l.name))
	if errors.Is(err, ErrNotFound) {
		return leaseState{}, nil
	}
	held, tenant := !m.deleted() && !l.isOrphaned(m), m.header.Get(headerTenant)
	return leaseState{rev: m.seq, held: held, ours: held && tenant == l.tenant, tenant: tenant, quiet: m.header.Get(headerQuiet) != ""}, err
}

// isOrphaned reports whether the holder was in a former process of this lone member.
func (l *lease) isOrphaned(m stored) bool {
	process := m.header.Get(headerProcess)
	return l.process != "" && process != "" && process != l.process
}

// acquire takes the lease if it is free, and returns the time just before the write. If somebody else holds it, it returns
// ErrConflict.
func (l *lease) acquire(ctx context.Context) (since time.Time, err error) {
	t, err := l.readHolder(ctx)
	if err != nil {
		return time.Time{}, err
	}
	if t.held && !t.ours { // ours: the reply to our take-over or release was lost
		return time.Time{}, ErrConflict
	}
	since = time.Now()
	l.rev, err = l.write(ctx, t.rev, false)
	if life := lifeFor(l.least, time.Since(since)); err == nil && life > l.life { // It would end too soon to be renewed.
		l.life, since = life, time.Now()
		l.rev, err = l.write(ctx, l.rev, false)
	}
	return since, err
}

// lifeFor returns for how long a write should give somebody the lease, if the last one took this long. On a slow line, the usual
// time would end before the second renewal could arrive. The lease would then be lost and taken again and again, by the same holder
// if it is the one that leads the log, since all others are slower still.
func lifeFor(least, took time.Duration) time.Duration {
	if took < least/(2*renewPart) {
		return least
	}
	return least + renewPart*took
}

// trust returns for how long after the start of the next write its holder may rely on it.
func (l *lease) trust() time.Duration { return l.life * trustTenth / 10 }

// adapt chooses for how long the next write is valid. A single quick write doesn't mean that the line is quick again.
func (l *lease) adapt(took time.Duration) {
	l.life = max(lifeFor(l.least, took), l.life-l.least/renewPart, l.least)
}

// write stores that we hold the lease, if nobody else wrote since rev.
func (l *lease) write(ctx context.Context, rev uint64, isQuiet bool) (uint64, error) {
	msg := &nats.Msg{
		Subject: kvKey(events.BucketLeases, l.name), Data: []byte(l.holder),
		Header: nats.Header{headerTenant: {l.tenant}},
	}
	if l.process != "" {
		msg.Header.Set(headerProcess, l.process)
	}
	seconds := math.Ceil(l.life.Seconds())
	if isQuiet {
		msg.Header.Set(headerQuiet, "1")
		seconds = max(seconds, quietLife.Seconds())
	}
	return l.b.store(ctx, msg, jetstream.WithExpectLastSequencePerSubject(rev),
		jetstream.WithMsgTTL(time.Duration(seconds)*time.Second))
}
