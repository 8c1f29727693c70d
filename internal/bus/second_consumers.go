package bus

import (
	"context"
	"errors"
	"fmt"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Up to 1.3, OUTAGES and TROUBLES had a second consumer, from which the mailers handled each event once more. Data folders and backups
// of those releases still have them, and each is a Raft group.
const secondConsumer = "fan-out-channels"

func (b *Bus) deleteSecondConsumers(ctx context.Context) error {
	ctx, stop := context.WithTimeout(ctx, callWait)
	defer stop()
	for _, stream := range []string{events.StreamOutages, events.StreamTroubles} {
		err := b.js.DeleteConsumer(ctx, stream, secondConsumer)
		isGone := errors.Is(err, jetstream.ErrConsumerNotFound) || errors.Is(err, jetstream.ErrStreamNotFound)
		if err != nil && !isGone {
			return fmt.Errorf("delete consumer %s of stream %s: %w", secondConsumer, stream, err)
		}
	}
	return nil
}

// tidyConsumers deletes the second consumers. They do no harm until a later call succeeds.
func (m *member) tidyConsumers() {
	if err := m.deleteSecondConsumers(m.closing); err != nil {
		m.log.Debug().Err(err).Msg("trying again later")
	}
}
