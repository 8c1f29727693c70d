package bus

import (
	"context"
	"errors"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// While members of several versions run together, an older one may receive a message that only a newer one can read. It gives
// that message back.

const (
	// newerRetry is the longest pause until such a message comes again. Any member may get it then. With one newer member among
	// three, the message reaches that member after three pauses on average.
	newerRetry = 5 * time.Second
	// newerExpiry is for how long the message comes again. After that, a mailer that can read it wouldn't notify anybody any more.
	newerExpiry = noticesMemory
)

// fromNewerVersion reports whether a message can't be read because a newer version of this program wrote it.
func fromNewerVersion(err error) bool {
	return errors.Is(err, events.ErrVersion) || errors.Is(err, events.ErrEvent)
}

// leaveToNewer gives a message back, for a newer member. It logs this the first time, and then less and less often.
func (b *Bus) leaveToNewer(ctx context.Context, msg jetstream.Msg, meta *jetstream.MsgMetadata, err error) {
	if age := time.Since(meta.Timestamp); age > newerExpiry {
		b.log.Error().Err(err).Msgf("message on %s is dropped: no node could read it for %v", msg.Subject(), age.Round(time.Minute))
		_ = msg.Term() // if this is lost, the message comes again and is dropped again
		return
	}
	if n := meta.NumDelivered; n&(n-1) == 0 {
		b.log.Warn().Err(err).Uint64("seq", meta.Sequence.Stream).Msgf("message on %s is left to a newer node", msg.Subject())
	}
	_ = msg.NakWithDelay(min(laterBy(ctx, meta.NumDelivered), newerRetry))
}
