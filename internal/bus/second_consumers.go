package bus

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Up to 1.3, OUTAGES and TROUBLES had a second consumer, from which the mailers handled each event once more. Data folders and backups
// still have them, and each is a Raft group. A member of 1.3 waits for them, and creates them if they are missing. So they stay while there
// is one, and come back after a downgrade.
const (
	secondConsumer = "fan-out-channels"
	formatOf13     = 9
)

func needsSecondConsumers(members []memberReport) bool {
	return slices.ContainsFunc(members, func(r memberReport) bool { return r.Format <= formatOf13 })
}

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

// tidyConsumers deletes the second consumers unless one of the members needs them. They do no harm until a later call succeeds.
func (m *member) tidyConsumers(members []memberReport) {
	if needsSecondConsumers(members) {
		return
	}
	if err := m.deleteSecondConsumers(m.closing); err != nil {
		m.log.Debug().Err(err).Msg("trying again later")
	}
}
