package bus

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/moment"
)

// The server finds a time in a stream by a binary search. If it meets a message that was stored while the clock said 1970, it skips all
// before that one, however young they are.

// readSince passes each message that matches a pattern to handle, from a time on (the zero time: from the first). Messages from 1970 may come, too.
func (b *Bus) readSince(ctx context.Context, stream, pattern string, since time.Time, handle func(stored) error) error {
	fromFirst := directReq{Next: pattern, Seq: 1}
	switch {
	case since.IsZero():
		return b.readDirect(ctx, stream, fromFirst, handle)
	case b.searchMisleads(ctx, stream, since):
		return b.readDirect(ctx, stream, fromFirst, func(m stored) error {
			if m.time.Before(since) && !m.time.Before(moment.Earliest) {
				return nil
			}
			return handle(m)
		})
	}
	return b.readDirect(ctx, stream, directReq{Next: pattern, Start: &since}, handle)
}

// searchMisleads reports whether the search for a time ends right behind a message from 1970.
//
// A member of a cluster doesn't ask: each further question may go to a member that has just died, and delay a notification. There, a
// member with a wrong clock gives up its lead instead, so that few such messages are stored.
func (b *Bus) searchMisleads(ctx context.Context, stream string, since time.Time) bool {
	clusterMember := b.o.embeds() && !b.membership.alone()
	if clusterMember || since.Before(moment.Earliest) || !slices.Contains(agingLogs, stream) {
		return false
	}
	before := directReq{Last: ">"}
	switch found, err := b.readOne(ctx, stream, directReq{Next: ">", Start: &since}); {
	case errors.Is(err, ErrNotFound):
	case err != nil || found.seq == 1:
		return false
	default:
		before = directReq{Seq: found.seq - 1}
	}
	m, err := b.readOne(ctx, stream, before)
	return err == nil && m.time.Before(moment.Earliest)
}
