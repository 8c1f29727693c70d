package causes

import (
	"context"
	"errors"
	"time"

	"github.com/rs/zerolog"
	"golang.org/x/time/rate"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/rules/cause"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// settle is how long news waits: notifications need the disk first, and the other nodes' traces are on their way.
	settle = time.Second
	// perSecond is how many records an arbiter reads and writes in a storm.
	perSecond = 25
	// patience bounds the reading and writing of one record, and is the pause after that has failed.
	patience = 5 * time.Second
	// pruneEvery is after how many bytes of traces and text the store is pruned, besides after the first record.
	pruneEvery = 2 << 20
)

// Store is store.Diagnoses.
type Store interface {
	Get(ctx context.Context, c events.Check, outage string) (cause.Diagnosis, uint64, error)
	Put(ctx context.Context, d cause.Diagnosis, last uint64, keep time.Duration) error
	Prune(ctx context.Context) error
}

// Owner runs a function in the goroutine that owns the book, and returns afterwards.
type Owner func(context.Context, func()) error

type writer struct {
	book    *Book
	store   Store
	do      Owner
	pace    *rate.Limiter
	written int // estimated bytes since the store was pruned
}

// Run keeps the store up to date until ctx ends.
func (b *Book) Run(ctx context.Context, s Store, do Owner, log zerolog.Logger) {
	w := writer{book: b, store: s, do: do, pace: rate.NewLimiter(perSecond, perSecond), written: pruneEvery}
	for {
		select {
		case <-b.wake:
		case <-ctx.Done():
			return
		}
		var files []*file
		if !sleep.For(ctx, settle) || do(ctx, func() { files = b.take(time.Now()) }) != nil {
			return
		}
		for _, f := range files {
			err := w.update(ctx, f)
			if err == nil {
				continue
			}
			if do(ctx, func() { b.enqueue(f) }) != nil {
				return
			}
			if !errors.Is(err, bus.ErrConflict) {
				log.Debug().Err(err).Msg("can't store where a check breaks; trying again")
				sleep.For(ctx, patience)
			}
		}
	}
}

// update stores the news of one file, if it has any.
func (w *writer) update(ctx context.Context, f *file) error {
	var r revision
	var news, ended bool
	if err := w.do(ctx, func() { r.Diagnosis, news = w.book.look(f, time.Now()); ended = f.ended }); err != nil || !news {
		return err
	}
	if err := w.pace.Wait(ctx); err != nil {
		return err
	}
	try, stop := context.WithTimeout(ctx, patience)
	defer stop()
	stored, seq, err := w.store.Get(try, r.Check, r.Outage)
	switch {
	case err != nil:
	case ended && seq == 0: // The outage was over before its turn came. It gets its traces.
		r.life = outageLife
	case ended:
		r.life = outageLife
		r.Diagnosis, news = stored.Ended(time.Now())
	default:
		err = w.do(ctx, func() { r, news = w.book.revise(f, stored, seq > 0, time.Now()) })
	}
	if err != nil || !news {
		return err
	}
	if err := w.store.Put(try, r.Diagnosis, seq, r.life); err != nil {
		return err
	}
	if err := w.do(ctx, func() { f.wrote(r.Diagnosis, time.Now()); w.book.enqueueEnded(f) }); err != nil {
		return err
	}
	return w.prune(ctx, r.Diagnosis)
}

// prune notes that a record was written, and has the store drop its oldest ones now and then.
func (w *writer) prune(ctx context.Context, d cause.Diagnosis) error {
	const size = 2 << 10 // of a record without traces, and of a trace
	w.written += size * (1 + len(d.Traces))
	if w.written < pruneEvery {
		return nil
	}
	ctx, stop := context.WithTimeout(ctx, time.Minute)
	defer stop()
	w.written = 0 // Also if it fails: each attempt reads all records.
	return w.store.Prune(ctx)
}
