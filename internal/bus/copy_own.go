package bus

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus/embed"
)

// The server lets any copy answer a direct read, so most reads would cross the line to another node. Instead a member reads its own copy
// whenever that is current. This file finds out whether it is, copy_others.go reads elsewhere, and copy_serve.go reads for other processes.

const (
	copyLookLasts = time.Second            // a copy that was current counts as current for so long, unless somebody writes
	copyWait      = 500 * time.Millisecond // for a copy that is a moment behind, or a disk that is slow
	copyTry       = 5 * time.Millisecond
	writeCounts   = 10 * time.Second // not for ever, because a stream that is made anew begins at 1
)

// ownCopies is what a member knows about its copies.
type ownCopies struct {
	readable func() map[string]embed.Readable // may hang with the disk

	mu      sync.Mutex
	latest  *copyLook
	written map[string]lastWrite // by stream
	behind  map[string]time.Time // since when readers have found a copy behind
}

// A copyLook is one call of readable, which readers share.
type copyLook struct {
	began  time.Time
	done   chan struct{}
	copies map[string]embed.Readable // set before done is closed
}

// lastWrite is the highest sequence that a writer on any node has got.
type lastWrite struct {
	seq uint64
	at  time.Time
}

// required returns the sequence that a copy must have.
func (w lastWrite) required() uint64 {
	if time.Since(w.at) > writeCounts {
		return 0
	}
	return w.seq
}

func newOwnCopies(readable func() map[string]embed.Readable) *ownCopies {
	return &ownCopies{readable: readable, written: map[string]lastWrite{}, behind: map[string]time.Time{}}
}

// noteWrite records that a stream has a sequence. The writer may know that before this member's copy does.
func (c *ownCopies) noteWrite(stream string, seq uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if seq > c.written[stream].required() {
		c.written[stream] = lastWrite{seq, time.Now()}
	}
}

// state returns the state of a copy; the zero value if it doesn't answer. If the copy has only just fallen behind, state waits for it.
func (c *ownCopies) state(ctx context.Context, stream string) embed.Readable {
	c.mu.Lock()
	required := c.written[stream].required()
	c.mu.Unlock()
	for maxAge := copyLookLasts; ; maxAge = 0 {
		own, answers := c.look(ctx, maxAge)[stream]
		own.Current = own.Current && own.Last >= required
		behindFor := c.behindFor(stream, own.Current)
		switch {
		case own.Current:
			return own
		case maxAge > 0: // It may have caught up since that look.
		case !answers, behindFor > copyWait, !sleep.For(ctx, copyTry):
			return own
		}
	}
}

// behindFor records whether a copy is current, and returns for how long it hasn't been.
func (c *ownCopies) behindFor(stream string, current bool) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	if current {
		delete(c.behind, stream)
		return 0
	}
	if c.behind[stream].IsZero() {
		c.behind[stream] = time.Now()
	}
	return time.Since(c.behind[stream])
}

// look returns the copies that answer; none while the disk hangs.
func (c *ownCopies) look(ctx context.Context, maxAge time.Duration) map[string]embed.Readable {
	l := c.lookWithin(maxAge)
	select {
	case <-l.done:
	case <-ctx.Done():
	case <-time.After(copyWait - time.Since(l.began)):
	}
	if !l.over() {
		return nil
	}
	return l.copies
}

// lookWithin returns the latest look if it is young enough or still going on. Otherwise it begins another one.
func (c *ownCopies) lookWithin(maxAge time.Duration) *copyLook {
	c.mu.Lock()
	defer c.mu.Unlock()
	if l := c.latest; l != nil && (time.Since(l.began) < maxAge || !l.over()) {
		return l
	}
	l := &copyLook{began: time.Now(), done: make(chan struct{})}
	c.latest = l
	go func() { // Close must not wait for a disk that hangs.
		l.copies = c.readable()
		close(l.done)
	}()
	return l
}

func (l *copyLook) over() bool {
	select {
	case <-l.done:
		return true
	default:
		return false
	}
}

// ownCopy returns the state of this member's copy of a stream; the zero value if it has none that can be trusted.
func (m *member) ownCopy(ctx context.Context, stream string) embed.Readable {
	m.mu.Lock()
	damaged := m.shortening.found[stream] != "" || slices.Contains(m.divergence.streams(), stream)
	m.mu.Unlock()
	if damaged {
		return embed.Readable{}
	}
	own := m.copies.state(ctx, stream)
	if m.diskFault() != nil && !m.alone() { // A store that can't write still follows its leader.
		own.Current = false
	}
	return own
}
