package api

import (
	"context"
	"errors"
	"os"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/base/ticker"
	"github.com/dmonitor/dmonitor/internal/rules/beat"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	maxBatch     = 1 << 16 // lines that wait for the disk
	backlogBytes = 8 << 20 // of the notes that wait for the history
	noteBytes    = 400     // of such a note without its text
	storedAtOnce = 8
	// The bus syncs each message. So the history rests this many times as long as it took to store, and leaves the disk to beats and
	// notifications.
	storeRests  = 3
	expireEvery = 60 // ticks
)

// batch is the lines that are written together, so that many beats share one sync.
type batch struct {
	lines []store.Line
	sync  bool
	done  chan struct{} // closed when err is known
	err   error
}

func newBatch() *batch { return &batch{done: make(chan struct{})} }

// backlog is the notes of this node that the history lacks, oldest first.
type backlog struct {
	lines  []store.Line
	bytes  int
	seq    uint64 // of the last one that was added
	stored uint64 // of the last one that has left
}

// hasRoomFor reports whether a note should wait for the history. Half of the room is kept for what went wrong.
func (b *backlog) hasRoomFor(n *beat.Note) bool {
	return b.bytes < backlogBytes/2 || len(n.Beats) > 0 && n.Beats[0].Kind == beat.Failed
}

func (b *backlog) add(l store.Line) {
	b.lines, b.seq, b.bytes = append(b.lines, l), l.Seq, b.bytes+noteBytes+len(l.Note.Text)
	for b.bytes > backlogBytes {
		b.drop(b.lines[0].Seq)
	}
}

func (b *backlog) drop(upTo uint64) {
	for len(b.lines) > 0 && b.lines[0].Seq <= upTo {
		b.bytes -= noteBytes + len(b.lines[0].Note.Text)
		b.lines[0], b.lines = store.Line{}, b.lines[1:]
	}
	b.stored, b.seq = max(b.stored, upTo), max(b.seq, upTo)
}

// keep queues a note for the journal, and one of this node for the history, too. Those of other nodes are synced with the next tick: after
// a power cut their receiver may be the last to return. The caller holds the lock.
func (k *Keeper) keep(n beat.Note, own bool) {
	l := store.Line{Note: &n, At: k.now()}
	if own && k.backlog.hasRoomFor(&n) {
		l.Seq = k.backlog.seq + 1
		k.backlog.add(l)
		signal(k.unsent)
	}
	if k.batch != nil && (own || len(k.batch.lines) < maxBatch/2) { // Other nodes have the rest.
		k.batch.lines, k.batch.sync = append(k.batch.lines, l), true
	}
	if own {
		signal(k.wake)
	}
}

// recallNote adds the note of a line. When that note came, it dropped the beats from the future, so it does that again.
func (k *Keeper) recallNote(l store.Line) {
	k.book.Recall(*l.Note, k.now())
	if !l.At.IsZero() {
		k.book.Merge(*l.Note, l.At)
	}
}

// recall reads the journal, and reports whether it was whole.
func (k *Keeper) recall(j *store.Journal) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.batch = newBatch()
	err := j.Read(func(l store.Line) {
		if l.Note != nil {
			k.recallNote(l)
		}
		if l.Note != nil && l.Seq > k.backlog.seq {
			k.backlog.add(l)
		}
		if l.Self != nil {
			k.book.RecallSelf(*l.Self)
		}
		k.backlog.drop(l.Stored)
	})
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		k.o.Log.Warn().Err(err).Msg("the journal of beats is damaged; this node counts as not listening until now")
		k.book.ForgetSpans()
	}
	return err == nil
}

// write is the only goroutine that uses the journal. It ticks, too: so a disk that hangs leaves a gap, like a process that does.
func (k *Keeper) write(ctx context.Context, j *store.Journal) {
	tick := ticker.New(beat.TickEvery)
	defer tick.Stop()
	var failed error
	for ticks := 1; ; {
		expired := false
		select {
		case <-ctx.Done():
			_ = k.flush(j, nil, false) // Those who wait get the error.
			return
		case <-k.wake:
		case <-tick.C:
			ticks++
			expired = k.tick(failed == nil, ticks%expireEvery == 0)
		}
		err := k.flush(j, newBatch(), expired)
		switch {
		case err != nil:
			k.locked(func() { k.book.Tick(false, k.now()) })
			k.report("journal", problem.New(problem.BeatsUnstored, events.Problem{
				Cause: err.Error(), Text: "this node can't store beats: " + err.Error(), Remedy: "make room in the data folder, or repair the disk",
			}))
		case failed != nil:
			k.o.Problems.Resolve(problem.KindBeats + " journal")
		}
		failed = err
	}
}

// tick records whether the node listens, and reports whether records have expired.
func (k *Keeper) tick(stores, expire bool) (expired bool) {
	s := k.setup.Load()
	off := k.o.Off()
	listens := s != nil && stores && !off && k.o.Reachable()
	k.listens.Store(listens)
	k.metrics.listens(listens)
	k.mu.Lock()
	defer k.mu.Unlock()
	now := k.now()
	if k.pausedAt(now) {
		k.resumed = now
	}
	k.ticked = now
	k.book.SetOff(off)
	k.book.Tick(listens, now)
	if !k.book.Empty() { // A node without heartbeat checks writes nothing.
		k.batch.lines = append(k.batch.lines, store.Line{Self: new(k.book.Self(false)), Stored: k.backlog.stored})
	}
	if expire && s != nil {
		k.expireAlerts(s)
	}
	return expire && s != nil && k.book.Expire(k.now())
}

// flush writes the lines that wait. Later ones go into next.
func (k *Keeper) flush(j *store.Journal, next *batch, rewrite bool) error {
	k.mu.Lock()
	b := k.batch
	k.batch = next
	if rewrite = rewrite || j.Due() && len(b.lines) > 0; rewrite {
		// The backlog comes first, because the records have the schedule that is in force.
		b.lines = append([]store.Line{{Self: new(k.book.Self(true)), Stored: k.backlog.stored}}, k.backlog.lines...)
		for _, n := range k.book.Notes() {
			b.lines = append(b.lines, store.Line{Note: &n})
		}
	}
	k.mu.Unlock()
	defer close(b.done)
	if rewrite {
		b.err = j.Rewrite(b.lines)
	} else if len(b.lines) > 0 {
		b.err = j.Append(b.lines, b.sync)
	}
	return b.err
}

// sendBacklog adds this node's notes to the history, until ctx ends.
func (k *Keeper) sendBacklog(ctx context.Context) {
	for {
		var lines []store.Line
		k.locked(func() { lines = slices.Clone(k.backlog.lines[:min(len(k.backlog.lines), storedAtOnce)]) })
		var all errgroup.Group
		began := time.Now()
		for _, l := range lines {
			all.Go(func() error { return k.beats.Put(ctx, *l.Note) })
		}
		switch err := all.Wait(); {
		case err != nil:
			k.o.Log.Debug().Err(err).Msg("can't add beats to the history yet")
			await(ctx, nil, true)
		case len(lines) == 0:
			await(ctx, k.unsent, false)
		default:
			k.locked(func() { k.backlog.drop(lines[len(lines)-1].Seq) })
			sleep.For(ctx, min(storeRests*time.Since(began), retryAfter))
		}
		if ctx.Err() != nil {
			return
		}
	}
}

// readHistory fills the book of a node that has no journal: it is new, or restored from a backup.
func (k *Keeper) readHistory(ctx context.Context) {
	for {
		err := k.beats.History(ctx, events.Check{}, func(n beat.Note) {
			if _, ok := k.setup.Load().catalog.Checks[n.Check]; ok {
				k.locked(func() { k.learn(n) })
			}
		})
		if err == nil || !await(ctx, nil, true) {
			return
		}
	}
}
