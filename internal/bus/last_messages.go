package bus

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
)

// readLast passes at least the last message of each subject that matches a pattern to handle, in the order of their sequences,
// for any number of subjects. It needs no leader and no majority: any copy of the stream will do.
func (b *Bus) readLast(ctx context.Context, stream, pattern string, handle func(stored) error) error {
	// Each page is a read of its own, because later pages of one read end where the first one did. For each subject with a later message,
	// the server would search its store, and block it meanwhile: for minutes, if the first page came from a copy that was being filled.
	req := directReq{MultiLast: []string{pattern}}
	for {
		left := pageMsgs
		err := b.readDirect(ctx, stream, req, func(m stored) error {
			req.Seq = m.seq + 1
			left--
			if err := handle(m); err != nil || left > 0 {
				return err
			}
			return errPageFull
		})
		if errors.Is(err, errTooMany) {
			return b.readLastOfMany(ctx, stream, pattern, handle)
		}
		if !errors.Is(err, errPageFull) {
			return err
		}
	}
}

// errPageFull ends a read after one page.
var errPageFull = errors.New("the page is full")

// mostHeld is how many messages readLastOfMany keeps in memory.
const mostHeld = 4096

// readLastOfMany is readLast for more subjects than the server finds in one direct read. It reads all messages. A consumer could select
// the last ones, but the server may put it on any member. Decoding costs more than reading, so handle is spared most of the earlier ones.
func (b *Bus) readLastOfMany(ctx context.Context, stream, pattern string, handle func(stored) error) error {
	held := map[string]stored{}
	err := b.readDirect(ctx, stream, directReq{Next: pattern, Seq: 1}, func(m stored) error {
		m.header = nil
		held[m.subject] = m
		if len(held) < mostHeld {
			return nil
		}
		defer clear(held)
		return inOrder(held, handle)
	})
	if err != nil {
		return err
	}
	return inOrder(held, handle)
}

func inOrder(all map[string]stored, handle func(stored) error) error {
	for _, m := range slices.SortedFunc(maps.Values(all), func(a, b stored) int { return cmp.Compare(a.seq, b.seq) }) {
		if err := handle(m); err != nil {
			return err
		}
	}
	return nil
}
