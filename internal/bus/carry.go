package bus

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// restoreTry is how long the copies of a restored stream may stay incomplete without growing. Some need 6 s to begin.
const restoreTry = time.Minute

// carried reports whether a stream is part of the history. Streams in memory and the leases are not.
func carried(s jetstream.StreamConfig) bool { return !isCache(s) && s.Name != markerBucket }

// urgentFirst returns the streams in the order in which they are carried over. Far apart that takes minutes. With the silences and the
// configuration, all nodes can check and notify meanwhile, as they do without a majority.
func urgentFirst(all []jetstream.StreamConfig) []jetstream.StreamConfig {
	var urgent, rest []jetstream.StreamConfig
	for _, s := range all {
		if s.Name == events.StreamRemarks || s.Name == kvStream+events.BucketConfig {
			urgent = append(urgent, s)
		} else {
			rest = append(rest, s)
		}
	}
	return append(urgent, rest...)
}

// another returns an existing stream that would be carried over and isn't from this node; "" if there is none. Such a stream
// means that another member has created the streams, and their content must not be touched. The streams of an interrupted
// attempt of this node have its mark.
func (m *member) another(ctx context.Context, all []jetstream.StreamConfig, id string) string {
	for _, want := range all {
		s, err := m.findStream(ctx, want.Name)
		if err == nil && carried(want) && s.CachedInfo().Config.Metadata[markerKey] != id {
			return want.Name
		}
	}
	return ""
}

// carry copies one stream of the past into the cluster, with its consumers.
func (m *member) carry(ctx context.Context, from *past, id string, want jetstream.StreamConfig) error {
	past, err := from.js.Stream(ctx, want.Name)
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("stream %s: %w", want.Name, err)
	}
	var consumers []*jetstream.ConsumerInfo
	for info := range past.ListConsumers(ctx).Info() {
		consumers = append(consumers, info)
	}
	info := past.CachedInfo()
	if m.whole(ctx, info, consumers) == nil {
		return nil // copied by an attempt that was interrupted later
	}
	if err := m.js.DeleteStream(ctx, want.Name); err != nil && !errors.Is(err, jetstream.ErrStreamNotFound) {
		return fmt.Errorf("stream %s: take away what an interrupted attempt left: %w", want.Name, err)
	}
	started := time.Now()
	err = copyStream(ctx, from.nc, m.nc, want.Name, func(have jetstream.StreamConfig) jetstream.StreamConfig {
		next, _ := updated(have, want)
		next.Metadata = maps.Clone(next.Metadata)
		if next.Metadata == nil {
			next.Metadata = map[string]string{}
		}
		next.Metadata[markerKey] = id
		return next
	})
	if err != nil {
		return err
	}
	if err := m.awaitWhole(ctx, info, consumers); err != nil {
		return fmt.Errorf("stream %s was carried over, but is not whole: %w", want.Name, err)
	}
	m.log.Info().Uint64("messages", info.State.Msgs).Int("copies", want.Replicas).
		Msgf("carried over stream %s in %v", want.Name, time.Since(started).Round(time.Millisecond))
	return nil
}

// awaitWhole waits for whole as long as the copies grow. Far apart, a long history takes many minutes.
func (m *member) awaitWhole(ctx context.Context, past *jetstream.StreamInfo, consumers []*jetstream.ConsumerInfo) error {
	var before uint64
	for looked := time.Now(); ; {
		err := m.whole(ctx, past, consumers)
		if err == nil || !sleep.For(ctx, catchUpTry) {
			return err
		}
		if time.Since(looked) < restoreTry {
			continue
		}
		var copied uint64
		for _, r := range m.allReports(ctx, askCopies) {
			copied += r.Copies[past.Config.Name].Msgs
		}
		if copied == before {
			return err
		}
		before = copied
		looked = time.Now()
	}
}

// whole returns nil if all copies in the cluster have the whole stream of the past, and its consumers have their old positions.
func (m *member) whole(ctx context.Context, past *jetstream.StreamInfo, consumers []*jetstream.ConsumerInfo) error {
	ctx, stop := context.WithTimeout(ctx, askWait)
	defer stop()
	s, err := m.js.Stream(ctx, past.Config.Name)
	if err != nil {
		return err
	}
	have := s.CachedInfo().State
	if have.LastSeq != past.State.LastSeq || have.Msgs != past.State.Msgs {
		return fmt.Errorf("it has %d messages up to %d, want %d up to %d", have.Msgs, have.LastSeq, past.State.Msgs, past.State.LastSeq)
	}
	if err := current(s.CachedInfo().Cluster); err != nil {
		return err
	}
	if err := same(past.Config.Name, s.CachedInfo(), m.allReports(ctx, askCopies)); err != nil {
		return err
	}
	for _, was := range consumers {
		c, err := s.Consumer(ctx, was.Name)
		if err != nil {
			return fmt.Errorf("consumer %s: %w", was.Name, err)
		}
		is := c.CachedInfo()
		if is.AckFloor.Stream != was.AckFloor.Stream || is.Delivered.Stream != was.Delivered.Stream || is.NumPending != was.NumPending {
			return fmt.Errorf("consumer %s is not where it was", was.Name)
		}
		if err := current(is.Cluster); err != nil {
			return fmt.Errorf("consumer %s: %w", was.Name, err)
		}
	}
	return nil
}

// same returns nil if each member with a copy of a stream reports the same content as the leader. The server calls a copy
// current seconds before its messages arrive. A node that continued alone at that moment would have lost them.
func same(stream string, info *jetstream.StreamInfo, reports []memberReport) error {
	holders := []string{info.Cluster.Leader}
	for _, r := range info.Cluster.Replicas {
		holders = append(holders, r.Name)
	}
	for _, name := range holders {
		i := slices.IndexFunc(reports, named(name))
		if i < 0 {
			return fmt.Errorf("%s doesn't say whether its copy is complete", name)
		}
		if c := reports[i].Copies[stream]; c.Msgs != info.State.Msgs || c.Last != info.State.LastSeq {
			return fmt.Errorf("the copy on %s has %d messages up to %d, want %d up to %d", name, c.Msgs, c.Last, info.State.Msgs, info.State.LastSeq)
		}
	}
	return nil
}

// current returns nil if there is a leader and all copies are up to date with it.
func current(c *jetstream.ClusterInfo) error {
	if c == nil || c.Leader == "" {
		return errors.New("it has no leader yet")
	}
	for _, r := range c.Replicas {
		if !r.Current || r.Lag > 0 {
			return fmt.Errorf("the copy on %s is not complete yet", r.Name)
		}
	}
	return nil
}
