package bus

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Sources returns all contributions that were stored before the call. Unlike Contributions it is never behind, so it needs a
// majority. Use it before you replace or remove one. It leaves out those that it can't read. Nobody may change the result.
func (b *Bus) Sources(ctx context.Context) ([]events.Contribution, error) {
	version, err := b.configVersion(ctx)
	var newest uint64
	if err == nil {
		newest, err = b.newestContribution(ctx, version)
	}
	if err != nil {
		return nil, fmt.Errorf("read the configuration: %w", err)
	}
	read, err := b.readConfigSince(ctx, version, newest)
	if err != nil && !errors.Is(err, errUnreadable) {
		return nil, err
	}
	return read.all, nil
}

// TakeRemembered returns the contributions that this member had read last when it stopped. Unlike the file that RememberedIn reads, they
// don't change when the member catches up. Only the first call gets them, so that they don't stay in memory. A process that embeds no
// member has none.
func (b *Bus) TakeRemembered() []events.Contribution {
	if all := b.memory.atStart.Swap(nil); all != nil {
		return *all
	}
	return nil
}

// Drop is DropContribution, but the revocations stay in force: they move to the contribution events.RevokedName.
func (b *Bus) Drop(ctx context.Context, key string) (events.Contribution, error) {
	return b.drop(ctx, key, func(c *events.Contribution) bool { return c.Node != events.RevokedName })
}

// drop is Drop. A contribution that may not be dropped counts as not found.
func (b *Bus) drop(ctx context.Context, key string, may func(*events.Contribution) bool) (events.Contribution, error) {
	m, err := b.lastFromLeader(ctx, kvStream+events.BucketConfig, rootMessage(key, nil).Subject)
	if err == nil {
		if c, unreadable := events.Decode[events.Contribution](key, m.data); unreadable == nil && !may(&c) {
			err = ErrNotFound
		} else if unreadable == nil {
			err = b.keepRevoked(ctx, c.Revoked)
		}
	}
	if err != nil {
		return events.Contribution{}, fmt.Errorf("drop the configuration of %s: %w", key, err)
	}
	return b.DropContribution(ctx, key)
}

// keepRevoked adds revocations to the contribution events.RevokedName.
func (b *Bus) keepRevoked(ctx context.Context, revoked []events.Revocation) error {
	if len(revoked) == 0 {
		return nil
	}
	return b.changeKept(ctx, func(kept *events.Contribution) bool {
		kept.Revoked = events.Merge([]events.Contribution{{Revoked: slices.Concat(kept.Revoked, revoked)}}).Revocations
		return true
	})
}
