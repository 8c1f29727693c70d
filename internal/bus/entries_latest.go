package bus

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
)

// Newest returns the newest message that matches a pattern; one with the sequence 0 if there is none. It asks the stream's leader, so it
// is never behind, and needs a majority.
func (b *Bus) Newest(ctx context.Context, stream, pattern string) (Entry, error) {
	m, err := b.lastFromLeader(ctx, stream, pattern)
	if errors.Is(err, ErrNotFound) {
		return Entry{}, nil
	}
	return m.entry(), err
}

// LastOfEach returns the last message of each subject that matches a pattern, from a copy of the stream that has the sequence newest.
func (b *Bus) LastOfEach(ctx context.Context, stream, pattern string, newest uint64) ([]Entry, error) {
	for until := time.Now().Add(catchUp); ; {
		all, seen := map[string]Entry{}, uint64(0)
		err := b.Entries(ctx, stream, pattern, 0, time.Time{}, func(e Entry) { all[e.Subject], seen = e, max(seen, e.Seq) })
		switch {
		case err != nil:
			return nil, err
		case seen >= newest:
			return slices.Collect(maps.Values(all)), nil
		case time.Now().After(until):
			return nil, errors.New("the copy of the log at hand is behind")
		}
		if !sleep.For(ctx, catchUpTry) {
			return nil, ctx.Err()
		}
	}
}
