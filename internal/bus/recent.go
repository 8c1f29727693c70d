package bus

import (
	"context"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Readers fetch the end of a log again and again, in case they have missed a message, and a member without a copy from another one. After a flood that
// is thousands of messages which this process has just had. So it keeps them for a while, and asks the log only whether they are right.

const (
	recentFor   = 3 * time.Minute // mailers go back a minute and a half
	recentBytes = 8 << 20         // of one log
	recentWorth = 16              // messages; to fetch fewer costs less than to ask
)

// recent has the last messages of a log that this process has received, without a gap. The zero value has none.
type recent struct {
	mu     sync.Mutex
	all    []stored // without their headers
	bytes  int
	expiry *time.Timer
}

// recentOf returns the recent messages that match a pattern; nil unless that is all of a log in which floods happen.
func (b *Bus) recentOf(pattern string) *recent {
	switch pattern {
	case events.AllPropose:
		return &b.recentOutages
	case events.AllDeliveries:
		return &b.recentDeliveries
	}
	return nil
}

// add takes a message. Each may come several times.
func (r *recent) add(m stored) {
	if time.Since(m.time) > recentFor {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	switch n := len(r.all); {
	case n == 0:
	case m.seq <= r.all[n-1].seq:
		return
	case m.seq > r.all[n-1].seq+1:
		r.all, r.bytes = nil, 0
	}
	m.header = nil
	r.all, r.bytes = append(r.all, m), r.bytes+len(m.data)
	for r.bytes > recentBytes || m.time.Sub(r.all[0].time) > recentFor {
		r.all, r.bytes = r.all[1:], r.bytes-len(r.all[0].data)
	}
	if r.expiry == nil {
		r.expiry = time.AfterFunc(recentFor, r.forget)
	}
	r.expiry.Reset(recentFor)
}

func (r *recent) forget() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.all, r.bytes = nil, 0
}

// from returns the messages that a request asks for, as far as they are here. Nobody may change them.
func (r *recent) from(req directReq) []stored {
	r.mu.Lock()
	defer r.mu.Unlock()
	i := slices.IndexFunc(r.all, func(m stored) bool { return m.seq >= req.Seq && (req.Start == nil || !m.time.Before(*req.Start)) })
	if i < 0 {
		return nil
	}
	return slices.Clip(r.all[i:])
}

// readOn is readDirect for a request with Next, but doesn't fetch what this process has just received.
func (b *Bus) readOn(ctx context.Context, stream string, req directReq, handle func(stored) error) error {
	r := b.recentOf(req.Next)
	if r == nil {
		return b.readDirect(ctx, stream, req, handle)
	}
	keep := func(m stored) error {
		r.add(m)
		return handle(m)
	}
	all, complete := b.complete(ctx, stream, req, r.from(req))
	if !complete {
		return b.readDirect(ctx, stream, req, keep)
	}
	for _, m := range all {
		if err := keep(m); err != nil {
			return err
		}
	}
	return nil
}

// complete fetches what a request asks for before and after some known messages. It reports whether all of these together are what the
// log has: the same messages at both ends of the known ones, and as many in all.
func (b *Bus) complete(ctx context.Context, stream string, req directReq, known []stored) (all []stored, ok bool) {
	if len(known) < recentWorth {
		return nil, false
	}
	first, total, err := b.first(ctx, stream, req)
	if err != nil || first.seq > known[0].seq || known[0].seq-first.seq >= pageMsgs {
		return nil, false
	}
	collect := func(m stored) error { all = append(all, m); return nil }
	before := directReq{Next: req.Next, Seq: first.seq, Batch: int(known[0].seq-first.seq) + 1} //nolint:gosec // less than a page
	if _, _, err := b.readPage(ctx, stream, &before, collect); err != nil || len(all) == 0 || !all[len(all)-1].is(known[0]) {
		return nil, false
	}
	last := known[len(known)-1]
	all = append(all, known[1:len(known)-1]...)
	at := len(all)
	if err := b.readDirect(ctx, stream, directReq{Next: req.Next, Seq: last.seq}, collect); err != nil {
		return nil, false
	}
	return all, len(all) > at && all[at].is(last) && uint64(len(all)) == total
}

// is reports whether two messages are the same. A log that was replaced may use a sequence again.
func (m stored) is(other stored) bool { return m.seq == other.seq && m.time.Equal(other.time) }

// first makes one attempt to read the first message that a request asks for, and to count all of them. Any member that has a copy answers.
func (b *Bus) first(ctx context.Context, stream string, req directReq) (first stored, total uint64, err error) {
	req.Batch = 1
	_, _, err = b.readPage(ctx, stream, &req, func(m stored) error {
		more, err := strconv.ParseUint(m.header.Get(headerPending), 10, 64)
		first, total = m, more+1
		return err
	})
	return first, total, err
}
