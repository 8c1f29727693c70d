package bus

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// heardWithin is how recently a copy of a log must have answered the leader to count. Copies answer every second. It takes 2.5
// s to notice a broken link.
const heardWithin = 4 * time.Second

// Majority returns nil if a decision could be committed: the log of outages has a leader that answers, and more than half of the
// log's copies have answered that leader in the last seconds. Otherwise the error says why not, and which members are down. It
// makes one request and takes 3 s at most, so it may be called every few seconds.
//
// It may be wrong for a few seconds after a member went down or came back. So don't conclude anything from it about a decision:
// only Propose knows.
func (b *Bus) Majority(ctx context.Context) error {
	err := b.logLeads(ctx)
	if _, late := errors.AsType[lateError](err); late && b.lines.anyStores() && b.membership.diskFault() == nil {
		err = b.membership.excuse(err)
	}
	if errors.Is(err, problem.ErrSlow) {
		return err
	}
	return b.membership.majority(ctx, err)
}

// lateError says that the leader of the log, or most of its copies, haven't answered in time.
type lateError struct{ error }

func (e lateError) Unwrap() error { return e.error }

// logLeads returns nil if the leader of the log of outages has a majority.
func (b *Bus) logLeads(ctx context.Context) error {
	if !b.nc.IsConnected() {
		return ErrNotConnected
	}
	s, err := b.findStream(ctx, events.StreamOutages)
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return lateError{fmt.Errorf("%w that answers", problem.ErrNoLeader)}
	case err != nil:
		return fmt.Errorf("the log of outages: %w", err)
	}
	return leads(s.CachedInfo().Cluster)
}

// leads returns nil if more than half of a stream's copies are up, according to its leader.
func leads(c *jetstream.ClusterInfo) error {
	if c == nil {
		return nil // standalone
	}
	if c.Leader == "" {
		return problem.ErrNoLeader
	}
	here := 1
	for _, r := range c.Replicas {
		if !r.Offline && r.Active < heardWithin {
			here++
		}
	}
	if all := len(c.Replicas) + 1; here <= all/2 {
		return lateError{fmt.Errorf("%d of %d replicas of the outage log are there", here, all)}
	}
	return nil
}

// Alone reports whether this process is the only member of its bus, or was so and waits for its cluster to form.
func (b *Bus) Alone() bool { return b.membership.alone() || b.membership.growing() != nil }

func (m *member) majority(ctx context.Context, answer error) error {
	fault := m.diskFault()
	switch {
	case answer == nil && (fault == nil || !m.alone()): // Where there are others, they store.
		return nil
	case answer == nil:
		return fault
	case fault != nil:
		return fmt.Errorf("%w (%w)", fault, answer)
	case m.alone():
		return answer
	}
	if away := m.away(ctx); len(away) > 0 {
		return fmt.Errorf("%d of %d nodes away: %s (%w)", len(away), len(m.srv.Nodes()), strings.Join(away, ", "), answer)
	}
	return answer
}
