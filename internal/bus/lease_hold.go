package bus

import (
	"context"
	"errors"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/base/ticker"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// hold runs lead while we hold the lease, and gives the lease up afterwards.
func (l *lease) hold(ctx context.Context, since time.Time, lead func(context.Context, uint64) error) {
	fence, log := l.rev, &l.b.log
	level := zerolog.InfoLevel
	if l.name == events.LeaseApply || l.name == events.LeasePing { // Commands take them, and say themselves what they have done.
		level = zerolog.DebugLevel
	}
	log.WithLevel(level).Uint64("fence", fence).Msgf("took the lease %q", l.name)
	held, lose := context.WithCancel(ctx)
	defer lose()
	// A separate timer, so that a slow call to the bus can't delay it.
	until := since.Add(l.trust())
	end := time.AfterFunc(time.Until(until), lose)
	defer end.Stop()
	l.answer(held)

	done := make(chan error, 1)
	go func() { done <- lead(held, fence) }()
	l.adapt(time.Since(since))
	pause := ticker.Until(l.least / renewPart)
	for {
		select {
		case err := <-done:
			l.letGo()
			if err != nil && held.Err() == nil {
				log.Error().Err(err).Msgf("gave up the lease %q: what it is for has failed", l.name)
			}
			return
		case <-held.Done():
			if ctx.Err() == nil {
				log.Warn().Uint64("fence", fence).Msgf("lost the lease %q: it could not be renewed in time", l.name)
			}
			if err := <-done; err != nil {
				log.Debug().Err(err).Msgf("the work that needs the lease %q has ended, as requested", l.name)
			}
			l.letGo()
			return
		case <-time.After(pause):
		}
		start := time.Now()
		next := start.Add(l.trust())
		if next.Before(until) { // This write counts even if we never hear of it.
			until = next
			end.Reset(time.Until(until))
		}
		switch l.renew(held) {
		case renewed:
			if !end.Stop() {
				continue // too late: lead's context has ended
			}
			until = next
			end.Reset(time.Until(until))
			l.adapt(time.Since(start))
			pause = ticker.Until(l.least / renewPart)
		case again:
			l.life = max(l.life, lifeFor(l.least, time.Since(start)))
			pause = l.least / retryPart
		case gone:
			lose()
		}
	}
}

// renewal is how an attempt to renew the lease ended.
type renewal int

const (
	renewed renewal = iota
	again           // unknown, or not possible now
	gone            // somebody else has the lease
)

func (l *lease) renew(ctx context.Context) renewal {
	if l.renewQuietly() {
		return renewed
	}
	ctx, stop := context.WithTimeout(ctx, l.life/renewPart)
	defer stop()
	rev, err := l.storeRenewal(ctx)
	if err == nil {
		l.rev = rev
		return renewed
	}
	if !errors.Is(err, ErrConflict) {
		return again
	}
	// Somebody wrote: a successor, or this process in a call whose reply was lost.
	t, err := l.readHolder(ctx)
	switch {
	case err != nil:
		return again
	case t.ours:
		l.rev = t.rev
		return again
	default:
		return gone
	}
}

// letGo gives the lease up if we still hold it, so that a successor needn't wait. If that fails, the lease expires. A renewal may still
// be on its way, and change the lease in between.
func (l *lease) letGo() {
	ctx, stop := context.WithTimeout(context.Background(), letGoWait)
	defer stop()
	for {
		t, err := l.readHolder(ctx)
		if err != nil || !t.ours {
			return
		}
		err = l.free(ctx, t.rev)
		if !errors.Is(err, ErrConflict) {
			if err != nil {
				l.b.log.Debug().Err(err).Msgf("could not give up the lease %q; it lapses", l.name)
			}
			return
		}
	}
}

// free stores that nobody holds the lease, if nobody wrote since rev.
func (l *lease) free(ctx context.Context, rev uint64) error {
	msg := &nats.Msg{Subject: kvKey(events.BucketLeases, l.name), Header: nats.Header{headerOperation: {"DEL"}}}
	_, err := l.b.store(ctx, msg, jetstream.WithExpectLastSequencePerSubject(rev))
	return err
}
