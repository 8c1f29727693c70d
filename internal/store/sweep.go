package store

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/retention"
)

const (
	firstSweep = 15 * time.Second // By then a node that has just started has compared its copies with the others.
	sweepEvery = time.Hour
	sweepAgain = 5 * time.Minute // after a failure
	// countStep is the least change of the counted time that is worth a write.
	countStep = 30 * time.Minute
)

// A Sweeper removes what package retention finds old. One in a cluster is enough, and two do no harm. It reads only from the streams'
// leaders, and needs a majority. It is not safe for concurrent use.
type Sweeper struct {
	bus     *bus.Bus
	log     zerolog.Logger
	counter retention.Counter
	swept   map[string]time.Time // the last cutoff, by the log's name
}

// NewSweeper returns a sweeper for a bus.
func NewSweeper(b *bus.Bus, log zerolog.Logger) *Sweeper {
	return &Sweeper{bus: b, log: log, swept: map[string]time.Time{}}
}

// Run works until ctx ends.
func (s *Sweeper) Run(ctx context.Context, clock *bus.Clock) {
	_, _, _ = s.count(ctx, clock.Now(), 0) // A new cluster gets its counted time before any clock can go wrong. Sweep tries again.
	for pause := firstSweep; ; {
		if !sleep.For(ctx, pause) {
			return
		}
		err := s.Sweep(ctx, clock.Now(), pause)
		pause = sweepEvery
		if err != nil && ctx.Err() == nil {
			s.log.Warn().Err(err).Msg("can't remove old entries from the history; trying again later")
			pause = sweepAgain
		}
	}
}

// Sweep removes what is old. ran is how long the node has run since the last call.
func (s *Sweeper) Sweep(ctx context.Context, now time.Time, ran time.Duration) error {
	counted, trusted, err := s.count(ctx, now, ran)
	if err != nil {
		return err
	}
	err = s.removeMisdatedSilences(ctx, now, trusted)
	if !trusted {
		return err
	}
	for _, l := range retention.Logs {
		if failed := s.sweep(ctx, l, counted, now); failed != nil {
			err = errors.Join(err, fmt.Errorf("remove old %s: %w", l.Name, failed))
		}
	}
	return err
}

func countedTime(b *bus.Bus) Record[time.Time] {
	return countedKind.at(b, "time").about("the counted time")
}

// count advances the counted time, and returns it.
func (s *Sweeper) count(ctx context.Context, now time.Time, ran time.Duration) (counted time.Time, trusted bool, err error) {
	record := countedTime(s.bus)
	stored, seq, err := record.Get(ctx)
	if err != nil {
		return counted, false, err
	}
	counted = stored
	if stored.IsZero() {
		if counted, err = s.begin(ctx, now); err != nil {
			return counted, false, err
		}
	}
	counted, trusted = s.counter.Advance(counted, now, ran)
	if !trusted || counted.Sub(stored).Abs() < countStep {
		return counted, trusted, nil
	}
	if err := record.Put(ctx, counted, seq); err != nil {
		return counted, false, err
	}
	return counted, true, nil
}

func (s *Sweeper) begin(ctx context.Context, now time.Time) (counted time.Time, err error) {
	oldest := make([]retention.Entry, len(retention.Logs))
	for i, l := range retention.Logs {
		if oldest[i], err = s.get(ctx, l, entryRequest{Next: l.Pattern, Seq: 1}); err != nil {
			return counted, err
		}
	}
	return retention.Begin(oldest, now), nil
}

// sweep removes the old entries of one log.
func (s *Sweeper) sweep(ctx context.Context, l retention.Log, counted, now time.Time) error {
	stream, err := s.bus.JetStream().Stream(ctx, l.Stream)
	if err != nil {
		return err
	}
	info, cutoff := stream.CachedInfo(), l.Cutoff(counted)
	excess := l.Excess(int64(info.State.Bytes), info.Config.MaxBytes) //nolint:gosec // far below the limit
	if excess == 0 && s.swept[l.Name].Equal(cutoff) {
		return nil
	}
	scan := &retention.Scan{Now: now, Counted: counted, Cutoff: cutoff, Excess: excess}
	scan.Spared = retention.Spared(info.State.LastSeq, info.State.Msgs)
	removal, err := s.removal(ctx, l, scan)
	if err != nil {
		return err
	}
	if err := s.remove(ctx, stream, l, removal); err != nil {
		return err
	}
	if removal.Count > 0 {
		s.log.Info().Int("entries", removal.Count).Msgf("removed old entries from the history: %s", l.Name)
	}
	s.swept[l.Name] = cutoff
	return nil
}

func (s *Sweeper) remove(ctx context.Context, stream jetstream.Stream, l retention.Log, r retention.Removal) error {
	if r.Before > 0 {
		if err := stream.Purge(ctx, jetstream.WithPurgeSubject(l.Pattern), jetstream.WithPurgeSequence(r.Before)); err != nil {
			return err
		}
	}
	for _, seq := range r.Single {
		if err := s.bus.Delete(ctx, l.Stream, seq); err != nil {
			return err
		}
	}
	return nil
}
