package bus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	readyTry  = 250 * time.Millisecond // the pause between two attempts
	readySay  = 5 * time.Second        // when Ready first logs for whom it waits
	askWait   = 2 * time.Second        // for one call to the server's API: a cluster that just started never answers some
	scaleWait = time.Minute            // the longest pause between two attempts to change a stream
)

// Ready blocks until the logs can be written and all streams and buckets exist. Streams that decide nothing may still be without
// a leader. A member creates them. A process that embeds no member waits for one to do so, or, with Options.Plain, until it is
// connected.
//
// While Ready waits, it logs for whom: after a few seconds, and then less and less often. It returns an error only if the context
// ends, the bus is closed, or the embedded member has failed; Failed doesn't deliver that error again.
//
// If a stream has other settings, such as too few copies, Ready doesn't wait. The member changes them in the background, because
// that may need a member that is still down.
func (b *Bus) Ready(ctx context.Context) error {
	started, said, pause := time.Now(), time.Now(), readySay
	for {
		err := b.usable(ctx)
		if err == nil {
			break
		}
		if time.Since(said) >= pause {
			said, pause = time.Now(), min(2*pause, time.Minute)
			b.log.Info().Msgf("waiting for the bus since %v: %s (%v)", time.Since(started).Round(time.Second), b.WaitsFor(ctx), err)
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait for the bus: %w (%s; last: %w)", ctx.Err(), b.WaitsFor(b.closing), err)
		case <-b.closing.Done():
			return errors.New("wait for the bus: closed")
		case failed := <-b.Failed():
			return failed
		case <-time.After(readyTry):
		}
	}
	b.log.Debug().Msgf("the bus is ready after %v", time.Since(started).Round(time.Millisecond))
	return nil
}

// WaitsFor returns a sentence that says for whom Ready waits. It takes up to a second.
func (b *Bus) WaitsFor(ctx context.Context) string { return b.membership.waitsFor(ctx) }

// usable makes one attempt at what Ready waits for.
func (b *Bus) usable(ctx context.Context) error {
	if !b.nc.IsConnected() {
		last := b.nc.LastError()
		b.failedToConnect(last)
		if why := cmp.Or(b.Refused(), last); why != nil {
			return fmt.Errorf("not connected: %w", why)
		}
		return errors.New("not connected")
	}
	if b.o.Plain {
		return nil
	}
	return b.membership.prepare(ctx)
}

func (b *Bus) findStream(ctx context.Context, name string) (jetstream.Stream, error) {
	ctx, stop := context.WithTimeout(ctx, askWait)
	defer stop()
	s, err := b.js.Stream(ctx, name)
	if err != nil {
		return nil, fmt.Errorf("stream %s: %w", name, err)
	}
	return s, nil
}

func (b *Bus) findConsumer(ctx context.Context, stream, name string) (jetstream.Consumer, error) {
	ctx, stop := context.WithTimeout(ctx, askWait)
	defer stop()
	c, err := b.js.Consumer(ctx, stream, name)
	if err != nil {
		return nil, fmt.Errorf("consumer %s of stream %s: %w", name, stream, err)
	}
	return c, nil
}

// checkLeader returns an error if a stream that is needed has no leader.
func checkLeader(s jetstream.StreamConfig, c *jetstream.ClusterInfo) error {
	if c != nil && c.Leader == "" && !isMinor(s) {
		return fmt.Errorf("stream %s: its copies have not agreed on a leader yet", s.Name)
	}
	return nil
}

// isMinor reports whether a stream decides nothing. People are notified of outages without it, so nobody waits for its leader.
func isMinor(s jetstream.StreamConfig) bool {
	return isCache(s) || s.Name == events.StreamRemarks || s.Name == events.StreamHistory || s.Name == events.StreamRecords ||
		s.Name == events.StreamBeats || s.Name == events.StreamAudit
}
