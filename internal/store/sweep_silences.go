package store

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/retention"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// removeMisdatedSilences removes the silences that a fast clock has dated, as a person would. So the audit has them.
func (s *Sweeper) removeMisdatedSilences(ctx context.Context, now time.Time, trusted bool) error {
	all, err := s.bus.Silences(ctx)
	if err != nil {
		return fmt.Errorf("read the silences: %w", err)
	}
	for _, silence := range all {
		if !retention.MayBeMisdated(silence, now) {
			continue
		}
		stored, err := s.bus.Newest(ctx, events.StreamRemarks, silence.Subject())
		if err != nil {
			return fmt.Errorf("read the silence %s: %w", silence.ID, err)
		}
		if !retention.Misdated(silence, stored.Time, now, trusted) {
			continue
		}
		_, err = s.bus.Do(ctx, events.Order{Kind: events.OrderLift, Silence: silence.ID, By: "dmonitor"}, nil)
		if err != nil && !errors.Is(err, bus.ErrNotFound) {
			return err
		}
		s.log.Warn().Msgf("removed the silence %s of %s, because it was made while the clock was ahead, and would have begun again at %s",
			silence.ID, silence.Pattern, silence.From.Format(time.RFC3339))
	}
	return nil
}
