package bus

import (
	"context"
	"fmt"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
)

// CatchUp waits until this member's own copies of the streams have all that the others have, as far as the streams have leaders
// that can be asked. Call it before this member becomes the only one: it can carry over only what it has. CatchUp returns nil
// at once in a process without a member, and if this member is already alone.
func (b *Bus) CatchUp(ctx context.Context) error { return b.membership.catchUp(ctx) }

func (m *member) catchUp(ctx context.Context) error {
	if m.alone() || !m.settled.Load() {
		return nil
	}
	for {
		err := m.behind(ctx)
		if err == nil {
			return nil
		}
		if !sleep.For(ctx, readyTry) {
			return fmt.Errorf("wait for this node's copies: %w", err)
		}
	}
}

func (m *member) behind(ctx context.Context) error {
	for _, want := range streams(1) {
		if !carried(want) {
			continue
		}
		s, err := m.findStream(ctx, want.Name)
		if err != nil {
			return err
		}
		if err := behind(s.CachedInfo(), m.srv.Copies()); err != nil {
			return err
		}
	}
	return nil
}

// behind returns nil if a copy has all that the stream has.
func behind(info *jetstream.StreamInfo, have copies) error {
	c, ok := have[info.Config.Name]
	switch {
	case !ok:
		return fmt.Errorf("stream %s: this node has no copy", info.Config.Name)
	case c.Last < info.State.LastSeq || c.Msgs < info.State.Msgs:
		return fmt.Errorf("stream %s: this node's copy has %d messages up to %d of %d up to %d",
			info.Config.Name, c.Msgs, c.Last, info.State.Msgs, info.State.LastSeq)
	}
	return nil
}
