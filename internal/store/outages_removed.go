package store

import (
	"context"
	"errors"
	"fmt"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// AnyEventRemoved reports whether the log of outages has lost its event at one of some places, none of which is beyond its end.
func AnyEventRemoved(ctx context.Context, b *bus.Bus, places []uint64) (bool, error) {
	if len(places) == 0 {
		return false, nil
	}
	log, err := b.JetStream().Stream(ctx, events.StreamOutages)
	if err != nil {
		return false, fmt.Errorf("open the log of outages: %w", err)
	}
	for _, seq := range places {
		_, err := log.GetMsg(ctx, seq)
		if errors.Is(err, jetstream.ErrMsgNotFound) {
			return true, nil
		}
		if err != nil {
			return false, fmt.Errorf("read event %d of the log of outages: %w", seq, err)
		}
	}
	return false, nil
}
