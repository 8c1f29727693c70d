package arbiter

import (
	"context"
	"errors"
	"iter"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/findings"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

const (
	// lookEvery is how often the latest results are searched for warnings and partial outages.
	lookEvery = 5 * time.Second
	// findingWriters is how many of them are written at the same time.
	findingWriters = 8
)

// findingWatch finds warnings and partial outages, which package findings decides. Every arbiter does so, and the record of one is
// accepted: the others read it. The goroutine of Run owns it.
type findingWatch struct {
	book *findings.Book
	read bool      // the records have been read
	busy bool      // they are being read or written
	next time.Time // when to look again

	calm bool   // there was nothing to see
	odd  uint64 // round.UnusualChanges then
}

// updateFindings does what is due, without waiting for the bus.
func (a *Arbiter) updateFindings(ctx context.Context, now time.Time) {
	w := &a.findings
	if !a.known || !a.logRead || w.busy || now.Before(w.next) {
		return
	}
	w.next = now.Add(lookEvery)
	if !w.read {
		w.busy = true
		a.tasks.Go(func() { a.readFindings(ctx) })
		return
	}
	if w.calm && w.odd == round.UnusualChanges(a.state) {
		return
	}
	w.calm, w.odd = w.book.Empty(), round.UnusualChanges(a.state)
	changes := w.book.Look(now, a.reports(w.book), func(c events.Check) bool { return round.IsConfigured(a.state, c) })
	a.metrics.findings(w.book)
	if len(changes) > 0 {
		w.busy = true
		a.tasks.Go(func() { a.writeFindings(ctx, changes) })
	}
}

func (a *Arbiter) reports(b *findings.Book) iter.Seq[findings.Reports] {
	return func(yield func(findings.Reports) bool) {
		for r := range round.Unusual(a.state, b.Has) {
			a.findings.calm = false
			if !yield(findings.Reports(r)) {
				return
			}
		}
	}
}

func (a *Arbiter) readFindings(ctx context.Context) {
	all, err := a.bus.Findings(ctx)
	if err != nil && ctx.Err() == nil {
		a.log.Debug().Err(err).Msg("can't read the warnings; trying again")
	}
	_ = a.do(ctx, func() { // It fails only when the arbiter stops.
		a.findings.busy, a.findings.read = false, err == nil
		for _, f := range all {
			if f.Alert == nil {
				a.findings.book.Know(f.Finding, f.Seq)
			}
		}
	})
}

func (a *Arbiter) writeFindings(ctx context.Context, changes []findings.Change) {
	var group errgroup.Group
	group.SetLimit(findingWriters)
	for _, c := range changes {
		group.Go(func() error { a.writeFinding(ctx, c); return nil })
	}
	_ = group.Wait()
	_ = a.do(ctx, func() { a.findings.busy = false })
}

// writeFinding writes a change. If another arbiter was first, it reads that one's record. After any other error, Look returns the change
// again.
func (a *Arbiter) writeFinding(ctx context.Context, c findings.Change) {
	seq, err := a.bus.PutFinding(ctx, c.Finding, c.Last)
	known := c.Finding
	if errors.Is(err, bus.ErrConflict) {
		var last bus.StoredFinding
		last, err = a.bus.LastFinding(ctx, c.Kind, c.Check)
		known, seq = last.Finding, last.Seq
		if errors.Is(err, bus.ErrNotFound) { // It has expired.
			_ = a.do(ctx, func() { a.findings.book.Forget(c.Kind, c.Check) })
			return
		}
	} else if err == nil {
		a.messages.finding(c.Finding)
	}
	if err != nil {
		if ctx.Err() == nil {
			a.log.Debug().Err(err).Str("check", c.Check.String()).Msgf("can't store a %s; trying again", c.Kind)
		}
		return
	}
	_ = a.do(ctx, func() { a.findings.book.Know(known, seq) })
}
