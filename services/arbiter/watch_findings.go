package arbiter

import (
	"context"
	"errors"
	"iter"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/dmonitor/dmonitor/internal/bus"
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

	// Each arbiter counts failures for itself, so another one may store a warning that this one doesn't find.
	outdated atomic.Bool // that may have happened; any goroutine may set it
	reread   bool        // the next look reads the records again: by then, this node's copy has the new one
}

// published notes that an arbiter is storing a finding. It may be called from any goroutine.
func (w *findingWatch) published(f events.Finding) {
	if f.Kind == events.FindingFlaky {
		w.outdated.Store(true)
	}
}

// countFailures lets the book count what an input has led to.
func (a *Arbiter) countFailures(in round.Input, decisions []round.Decision) {
	planned := func(c events.Check) bool { return a.statistics.planned.now.Load().covers(c, a.statistics.now()) }
	a.findings.book.Watch(a.state, in, decisions, planned, a.now)
	arrived, isResult := in.(round.Arrived)
	hasFailedTries := isResult && arrived.Result.FailedTries > 0
	if hasFailedTries || len(decisions) > 0 {
		a.findings.calm = false
	}
}

// updateFindings does what is due, without waiting for the bus.
func (a *Arbiter) updateFindings(ctx context.Context, now time.Time) {
	w := &a.findings
	if !a.known || !a.logRead || w.busy || now.Before(w.next) {
		return
	}
	w.next = now.Add(lookEvery)
	if !w.read || w.reread {
		w.reread = false
		w.busy = true
		a.tasks.Go(func() { a.readFindings(ctx) })
		return
	}
	w.reread = w.outdated.Swap(false)
	if w.calm && w.odd == round.UnusualChanges(a.state) {
		return
	}
	w.calm, w.odd = w.book.Empty(), round.UnusualChanges(a.state)
	began := time.Now()
	changes := w.book.Look(now, a.reports(w.book), func(c events.Check) bool { return round.IsConfigured(a.state, c) })
	w.next = now.Add(max(lookEvery, restAfter(time.Since(began))))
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
		a.findings.busy = false
		if err != nil {
			a.findings.outdated.Store(true)
			return
		}
		isFirst := !a.findings.read
		a.findings.read = !a.standby.Idle()
		a.findings.calm = false
		for _, f := range all {
			if f.Alert != nil {
				continue
			}
			a.findings.book.Know(f.Finding, f.Seq)
			if isFirst { // Later, the results know better.
				a.apply(ctx, round.Found{Finding: &f.Finding}, a.now)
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
