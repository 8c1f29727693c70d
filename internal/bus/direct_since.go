package bus

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
)

// readSince passes each message that matches a pattern to handle, from a time on (the zero time: from the first). If a clock has been wrong,
// some older messages may come, too.
func (b *Bus) readSince(ctx context.Context, stream, pattern string, since time.Time, handle func(stored) error) error {
	if since.IsZero() {
		return b.readOn(ctx, stream, directReq{Next: pattern, Seq: 1}, handle)
	}
	req := directReq{Next: pattern, Start: &since}
	if !b.checksSearch(stream, pattern, since) {
		return b.readOn(ctx, stream, req, handle)
	}
	seq, err := b.search(ctx, stream, since)
	if err != nil {
		return fmt.Errorf("read stream %s: %w", stream, err)
	}
	if seq > 0 { // The search of another copy may take another way.
		req = directReq{Next: pattern, Seq: seq}
	}
	return b.readOn(ctx, stream, req, handle)
}

// checksSearch reports whether a read is worth a lookBack. Nobody checks when it fetches the end of a log again, as idle nodes do. Before a
// notification a mailer reads the messages of one check or trouble. In a cluster each further request may go to a member that has just died,
// so a member checks that only in a stream that has misled it before, for example when the mailer started.
func (b *Bus) checksSearch(stream, pattern string, since time.Time) bool {
	onlyTheEnd := time.Since(since).Abs() < recentFor
	if onlyTheEnd || since.Before(moment.Earliest) || !slices.Contains(agingLogs, stream) {
		return false
	}
	inCluster := b.o.embeds() && !b.membership.alone()
	ofAllKeys := strings.HasSuffix(pattern, ">") || strings.HasSuffix(pattern, "*")
	_, misledBefore := b.misleading.Load(stream)
	return !inCluster || ofAllKeys || misledBefore
}

// search returns the sequence of the first message from a time on; 0 if there is none. It tries as often as readDirect.
func (b *Bus) search(ctx context.Context, stream string, since time.Time) (seq uint64, err error) {
	for tries := 1; ; tries++ {
		seq, err = b.searchOnce(ctx, stream, since)
		if err == nil || tries == pageTries {
			return seq, err
		}
		if !sleep.For(ctx, readyTry) {
			return 0, ctx.Err()
		}
	}
}

func (b *Bus) searchOnce(ctx context.Context, stream string, since time.Time) (uint64, error) {
	found, err := b.readOne(ctx, stream, directReq{Next: ">", Start: &since})
	end := found.seq
	if errors.Is(err, ErrNotFound) {
		var last stored
		last, err = b.readOne(ctx, stream, directReq{Last: ">"})
		end = last.seq + 1
	}
	if errors.Is(err, ErrNotFound) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	back := newLookBack(since, b.o.Clock.Now(), found)
	if err := b.readBackwards(ctx, stream, end, back.see); err != nil {
		return 0, err
	}
	if back.first != found.seq {
		b.misleading.Store(stream, true)
	}
	return back.first, nil
}

// readBackwards passes the messages before a sequence to see, the newest first, until see returns false.
func (b *Bus) readBackwards(ctx context.Context, stream string, end uint64, see func(stored) bool) error {
	for size := uint64(leastLookedAt); end > 1; size = min(2*size, pageMsgs) {
		begin := end - min(size, end-1)
		page, err := b.readRange(ctx, stream, begin, end)
		if err == nil && len(page) == 0 {
			var before stored
			before, err = b.readBefore(ctx, stream, begin)
			page = []stored{before}
			begin = before.seq
		}
		if errors.Is(err, ErrNotFound) {
			return nil
		}
		if err != nil {
			return err
		}
		for _, m := range slices.Backward(page) {
			if !see(m) {
				return nil
			}
		}
		end = begin
	}
	return nil
}

// readRange makes one attempt to read the messages from one sequence up to, but without, another one: pageMsgs at most.
func (b *Bus) readRange(ctx context.Context, stream string, begin, end uint64) (all []stored, err error) {
	for begin < end {
		req := directReq{Next: ">", Seq: begin, Batch: int(end - begin), MaxBytes: pageBytes} //nolint:gosec // at most a page
		last, more, err := b.readPage(ctx, stream, &req, func(m stored) error {
			if m.seq < end {
				all = append(all, m)
			}
			return nil
		})
		if err != nil || !more {
			return all, err
		}
		begin = last + 1
	}
	return all, nil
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
