package bus

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/moment"
)

// The server finds a time in a stream by a binary search. If it meets a message that was stored while the clock said 1970, it skips all
// before that one, however young they are. The search then ends right behind such a message, so two more requests find that out.

// errMisled means that the search for a time has ended behind a message from 1970.
var errMisled = errors.New("a message from 1970 has misled the search")

// readSince passes each message that matches a pattern to handle, from a time on (the zero time: from the first). Messages from 1970 may come, too.
func (b *Bus) readSince(ctx context.Context, stream, pattern string, since time.Time, handle func(stored) error) error {
	fromFirst := directReq{Next: pattern, Seq: 1}
	if since.IsZero() {
		return b.readOn(ctx, stream, fromFirst, handle)
	}
	req := directReq{Next: pattern, Start: &since}
	if !b.checksSearch(stream, pattern, since) {
		return b.readOn(ctx, stream, req, handle)
	}
	switch seq, err := b.search(ctx, stream, since); {
	case errors.Is(err, errMisled):
		b.misleading.Store(stream, true)
		return b.readOn(ctx, stream, fromFirst, func(m stored) error {
			if m.time.Before(since) && !from1970(m) {
				return nil
			}
			return handle(m)
		})
	case err != nil:
		return fmt.Errorf("read stream %s: %w", stream, err)
	case seq > 0: // The search of another copy may take another way.
		req = directReq{Next: pattern, Seq: seq}
	}
	return b.readOn(ctx, stream, req, handle)
}

func from1970(m stored) bool { return m.time.Before(moment.Earliest) }

// checksSearch reports whether a read is worth the further requests. In a cluster each may go to a member that has just died, and delay a
// notification. So nobody checks there when it fetches the end of a log again. Before a notification a mailer reads the messages of one
// check or trouble. A member checks that only in a stream that has misled it before, for example when the mailer started.
func (b *Bus) checksSearch(stream, pattern string, since time.Time) bool {
	onlyTheEnd := time.Since(since).Abs() < recentFor
	ofAllKeys := strings.HasSuffix(pattern, ">") || strings.HasSuffix(pattern, "*")
	_, misledBefore := b.misleading.Load(stream)
	switch {
	case since.Before(moment.Earliest) || !slices.Contains(agingLogs, stream):
		return false
	case !b.o.embeds():
		return !onlyTheEnd
	case b.membership.alone():
		return true
	}
	return !onlyTheEnd && (ofAllKeys || misledBefore)
}

// search returns the sequence of the first message from a time on; 0 if there is none. It tries as often as readDirect.
func (b *Bus) search(ctx context.Context, stream string, since time.Time) (seq uint64, err error) {
	for tries := 1; ; tries++ {
		seq, err = b.searchOnce(ctx, stream, since)
		if err == nil || errors.Is(err, errMisled) || tries == pageTries {
			return seq, err
		}
		if err := sleep(ctx, readyTry); err != nil {
			return 0, err
		}
	}
}

func (b *Bus) searchOnce(ctx context.Context, stream string, since time.Time) (uint64, error) {
	var before stored
	found, err := b.readOne(ctx, stream, directReq{Next: ">", Start: &since})
	switch {
	case errors.Is(err, ErrNotFound):
		before, err = b.readOne(ctx, stream, directReq{Last: ">"})
	case err == nil:
		before, err = b.readBefore(ctx, stream, found.seq)
	}
	switch {
	case errors.Is(err, ErrNotFound):
		return found.seq, nil
	case err == nil && from1970(before):
		return 0, errMisled
	}
	return found.seq, err
}

// readBefore returns the last message before a sequence; ErrNotFound if there is none. The server only reads forwards, so after a gap this
// is a binary search.
func (b *Bus) readBefore(ctx context.Context, stream string, seq uint64) (before stored, err error) {
	low, high := uint64(1), seq
	for try := seq - 1; low < high; {
		m, err := b.readOne(ctx, stream, directReq{Next: ">", Seq: try})
		switch {
		case err == nil && m.seq < seq:
			before = m
			low = m.seq + 1
		case err == nil || errors.Is(err, ErrNotFound):
			high = try
		default:
			return before, err
		}
		try = low + (high-low)/2
		if before.seq == 0 { // Often the log begins at seq, and one request shows that.
			try = 1
		}
	}
	if before.seq == 0 {
		return before, ErrNotFound
	}
	return before, nil
}
