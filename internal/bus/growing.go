package bus

import (
	"context"
	"fmt"
	"slices"

	"github.com/nats-io/nats.go"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A node that was alone is growing from its start as one of several until the cluster has its streams. That lasts as long as the
// operator needs to start the others, and the services run meanwhile.

// awaitsStreams returns an error until the cluster has all its streams. Until then a stream may be one that is being carried over:
// a write would make it differ from its original, and the next attempt would delete it.
func (b *Bus) awaitsStreams(ctx context.Context) error {
	if b.formed.Load() {
		return nil
	}
	if _, err := b.findStream(ctx, markerBucket); err != nil {
		return fmt.Errorf("the nodes have not formed a cluster yet: %w", err)
	}
	b.formed.Store(true)
	return nil
}

// mayWrite is awaitsStreams for a member. Its own copy of the last stream is proof enough, also while that has no leader.
func (m *member) mayWrite(ctx context.Context) error {
	if m.alone() || m.settled.Load() || slices.Contains(m.srv.Had(), markerBucket) {
		return nil
	}
	return m.awaitsStreams(ctx)
}

// growing returns the store from the time when this node was alone, nil if the node isn't growing.
func (m *member) growing() *past {
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.srv.Had()) > 0 { // It has been in the cluster, and may have an old store that was never used.
		return nil
	}
	return m.past
}

// reader returns the connection for direct reads of a stream. A growing node reads outages and silences from its old store. Otherwise
// it would notify people again of open outages, and of silenced ones, and never of their end.
func (m *member) reader(stream string) *nats.Conn {
	if stream == events.StreamOutages || stream == events.StreamRemarks {
		if p := m.growing(); p != nil {
			p.used.Store(true)
			return p.nc
		}
	}
	return m.stores
}
