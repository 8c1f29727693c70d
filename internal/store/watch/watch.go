// Package watch notes which tokens and credentials are used and how full the stream RECORDS is, and reports what package expiry makes of
// that as problems of the process. Without a majority it keeps the uses, and goes on reporting from the last record that it has read.
package watch

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/base/ticker"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/internal/rules/expiry"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	lookEvery = 5 * time.Second
	// Most looks stay in memory. Once in so many, the watcher asks how full RECORDS is, and reads the record without a reason.
	looksPerFill = 12
	looksPerRead = 720
	// patience limits the requests of one look.
	patience = 10 * time.Second
)

// Options configure a Watcher. All are required.
type Options struct {
	Bus      *bus.Bus
	Node     string
	Key      key.Source
	Problems problem.Reporter
	Now      func() time.Time
	Every    time.Duration // between two looks
	Log      zerolog.Logger
}

// Watcher is the part of one process. It is safe for concurrent use.
type Watcher struct {
	o       Options
	store   store.Record[expiry.Record]
	catalog atomic.Pointer[events.Catalog] // nil: it hasn't been read yet
	current atomic.Bool                    // no node has written since the record was read

	mu   sync.Mutex
	uses map[expiry.Credential]expiry.Use // that the record may lack

	// Only Run uses these.
	record   expiry.Record
	seq      uint64
	fill     expiry.Fill // as it was measured; zero once the record has it, because it would undo the newer figures of other nodes
	measure  bool        // it is time for that
	asked    time.Time   // for the clients
	reported map[string]bool
}

// New returns a watcher.
func New(o Options) *Watcher {
	return &Watcher{o: o, store: store.Expiry(o.Bus), uses: map[expiry.Credential]expiry.Use{}}
}

func newFor(p *proc.Process) *Watcher {
	return New(Options{Bus: p.Bus, Node: p.Env.Node, Key: p.Ring, Problems: p.Problems, Now: p.Clock.Now, Every: lookEvery, Log: p.Log})
}

const partName = "warnings of expiry"

// Of returns the watcher that the parts of a process share. The process runs it.
func Of(p *proc.Process) *Watcher {
	return proc.Shared(p, partName, func() *Watcher { return newFor(p) })
}

// Part is for a process in which no part calls Of.
func Part(p *proc.Process) (proc.Part, error) {
	return proc.Part{Name: partName, Run: newFor(p).Run}, nil
}

// Used notes that a credential was accepted just now, or refused because it has expired.
func (w *Watcher) Used(c expiry.Credential) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if _, known := w.uses[c]; known || len(w.uses) < expiry.MostEntries {
		w.uses[c] = expiry.Use{Credential: c, At: w.o.Now(), Node: w.o.Node}
	}
}

// Run watches until ctx ends, and then returns nil.
func (w *Watcher) Run(ctx context.Context) error {
	changes, err := w.store.Listen(func() { w.current.Store(false) })
	if err != nil {
		return err
	}
	defer changes.Stop()
	ctx, stop := context.WithCancel(ctx)
	var looking sync.WaitGroup
	defer looking.Wait()
	defer stop()
	looking.Go(func() { w.lookRegularly(ctx) })
	err = w.o.Bus.FollowCatalog(ctx, func(c events.Catalog) {
		w.catalog.Store(&events.Catalog{Logins: c.Logins, Revocations: c.Revocations})
	})
	if ctx.Err() != nil {
		return nil
	}
	return err
}

func (w *Watcher) lookRegularly(ctx context.Context) {
	for looks := 0; ; looks++ {
		if !sleep.For(ctx, ticker.Until(w.o.Every)) {
			return
		}
		if looks%looksPerRead == 0 { // The news of a change may have been lost.
			w.current.Store(false)
		}
		w.measure = w.measure || looks%looksPerFill == 0
		w.noteClients()
		if err := w.look(ctx); err != nil && !errors.Is(err, bus.ErrConflict) {
			w.o.Log.Debug().Err(err).Msg("can't update what will expire; trying again")
		}
		w.report()
	}
}

// noteClients notes the credentials files that are used on the bus.
func (w *Watcher) noteClients() {
	since := w.asked
	w.asked = time.Now()
	for _, c := range w.o.Bus.Clients(since) {
		w.Used(FromFile(c))
	}
}

// look brings the record up to date, here and in the cluster.
func (w *Watcher) look(ctx context.Context) (err error) {
	ctx, stop := context.WithTimeout(ctx, patience)
	defer stop()
	if err := w.read(ctx); err != nil {
		return err
	}
	if w.measure {
		if w.fill, err = w.measureFill(ctx); err != nil {
			return err
		}
		w.measure = false
	}
	facts := expiry.Facts{Present: w.present(), Uses: w.pending(), Fill: w.fill, Node: w.o.Node}
	next, changed := w.record.Next(facts)
	if changed {
		w.record = next // If RECORDS is full, this is the only way to report it.
		w.current.Store(false)
		if err := w.store.Put(ctx, next, w.seq); err != nil {
			return err
		}
	}
	w.fill = expiry.Fill{}
	w.forget(facts.Uses)
	return nil
}

// measureFill returns how full the stream RECORDS is. It needs a majority.
func (w *Watcher) measureFill(ctx context.Context) (expiry.Fill, error) {
	used, limit, err := w.o.Bus.Size(ctx, events.StreamRecords)
	if err != nil {
		return expiry.Fill{}, fmt.Errorf("ask how full the stream RECORDS is: %w", err)
	}
	return expiry.Fill{Used: used, Limit: limit}, nil
}

// read reads the record if it may have changed.
func (w *Watcher) read(ctx context.Context) error {
	if w.current.Swap(true) {
		return nil
	}
	record, seq, err := w.store.Get(ctx)
	if err != nil {
		w.current.Store(false)
		return err
	}
	w.record, w.seq = record, seq
	return nil
}

func (w *Watcher) present() expiry.Present {
	return expiry.Present{Now: w.o.Now(), Catalog: w.catalog.Load(), Keys: w.o.Key().IDs()}
}

func (w *Watcher) pending() []expiry.Use {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.Collect(maps.Values(w.uses))
}

// forget forgets uses that the record has.
func (w *Watcher) forget(stored []expiry.Use) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, u := range stored {
		if w.uses[u.Credential].At.Equal(u.At) {
			delete(w.uses, u.Credential)
		}
	}
}

// mostReported keeps the warnings from crowding out other problems.
const mostReported = events.MaxProblems / 4

func (w *Watcher) report() {
	warnings := w.record.Warnings(w.present())
	reported := map[string]bool{}
	for _, warning := range warnings[:min(len(warnings), mostReported)] {
		name := "expiry " + warning.Key
		w.o.Problems.Report(name, warning.Problem())
		reported[name] = true
	}
	for name := range w.reported {
		if !reported[name] {
			w.o.Problems.Resolve(name)
		}
	}
	w.reported = reported
}
