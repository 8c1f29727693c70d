package bus

import (
	"context"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// PutRound stores how a round ended. If several arbiters store the same round, the first version stays.
func (b *Bus) PutRound(ctx context.Context, r events.Round) error {
	if err := b.putOnce(ctx, &r, r.Subject()+" "+r.ID); err != nil {
		return fmt.Errorf("write how a round of %s ended: %w", r.Check, err)
	}
	return nil
}

// Rounds calls handle for each round that was stored since a time (the zero time: all), oldest first, up to now. If handle
// returns an error, Rounds stops and returns it.
func (b *Bus) Rounds(ctx context.Context, since time.Time, handle func(events.Round) error) error {
	return readMessages(ctx, b, events.StreamHistory, events.AllRounds, since, handle)
}

// RoundsOf is Rounds for one check.
func (b *Bus) RoundsOf(ctx context.Context, c events.Check, since time.Time, handle func(events.Round) error) error {
	return readMessages(ctx, b, events.StreamHistory, events.RoundFilter(c), since, handle)
}
