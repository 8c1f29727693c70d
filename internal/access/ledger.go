package access

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	ledgerFile  = "logins.json"   // in the data folder
	storeWait   = 2 * time.Second // for the cluster, while a person waits
	retryEvery  = 2 * time.Second
	freshFor    = 2 * time.Second // how long the stream isn't read again
	readWait    = 500 * time.Millisecond
	mostWaiting = 10_000 // entries for the audit
)

// ledger is what a node knows about spent sessions and links, and what it still has to store in the cluster. It works without a majority.
type ledger struct {
	o     Options
	spent store.SpentLog
	audit store.Audit
	wake  chan struct{} // something waits

	mu sync.Mutex
	ledgerState

	reading sync.Mutex
	readAt  time.Time
	since   time.Time

	saving sync.Mutex
}

// ledgerState is the content of the file.
type ledgerState struct {
	Spent     map[string]time.Time `json:"spent,omitempty"`      // until when, by id
	Removed   map[string]time.Time `json:"removed,omitempty"`    // the same by person: see store.Spent
	LoggedOut map[string]time.Time `json:"logged_out,omitempty"` // as Removed
	Unstored  []store.Spent        `json:"unstored,omitempty"`
	Entries   []store.AuditEntry   `json:"entries,omitempty"`

	Removals map[string]store.Removal `json:"removals,omitempty"` // by their id in Spent
	Changed  time.Time                `json:"changed,omitzero"`   // when this node last saw a person come or go

	HadLogin bool `json:"had_login,omitempty"` // somebody has logged in on this node
}

func newLedger(o Options) *ledger {
	if _, err := os.Stat(o.Data); err != nil { // A client of the bus needs no data folder.
		o.Data = ""
	}
	l := &ledger{o: o, spent: store.NewSpentLog(o.Bus), audit: store.NewAudit(o.Bus), wake: make(chan struct{}, 1)}
	if o.Data != "" {
		data, err := os.ReadFile(filepath.Join(o.Data, ledgerFile))
		if err == nil {
			l.ledgerState, err = decodeLedger(data)
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			o.Log.Error().Err(err).Msgf("can't read %s; this node relies on the cluster to know who has logged out", ledgerFile)
		}
	}
	if l.Spent == nil {
		l.Spent = map[string]time.Time{}
	}
	if l.Removed == nil {
		l.Removed = map[string]time.Time{}
	}
	if l.LoggedOut == nil {
		l.LoggedOut = map[string]time.Time{}
	}
	if l.Removals == nil {
		l.Removals = map[string]store.Removal{}
	}
	return l
}

func decodeLedger(data []byte) (ledgerState, error) {
	var s ledgerState
	if err := json.Unmarshal(data, &s); err != nil {
		return ledgerState{}, err
	}
	s.Unstored = slices.DeleteFunc(s.Unstored, func(one store.Spent) bool { return one.Validate() != nil })
	return s, nil
}

func (l *ledger) save() {
	l.saving.Lock()
	defer l.saving.Unlock()
	l.mu.Lock()
	old := l.o.Now().Add(-time.Hour) // clocks differ
	for _, m := range []map[string]time.Time{l.Spent, l.Removed, l.LoggedOut} {
		maps.DeleteFunc(m, func(_ string, until time.Time) bool { return until.Before(old) })
	}
	maps.DeleteFunc(l.Removals, func(id string, _ store.Removal) bool { return l.Spent[id].IsZero() })
	data, err := json.Marshal(l.ledgerState)
	l.mu.Unlock()
	if err == nil && l.o.Data != "" {
		err = folder.Replace(filepath.Join(l.o.Data, ledgerFile), data)
	}
	if err != nil {
		l.o.Log.Error().Err(err).Msgf("can't write %s", ledgerFile)
	}
}

// noteLogin remembers that somebody has logged in.
func (l *ledger) noteLogin() {
	l.mu.Lock()
	known := l.HadLogin
	l.HadLogin = true
	l.mu.Unlock()
	if !known {
		l.save()
	}
}

// learn notes that something is spent, and reports whether that is news.
func (l *ledger) learn(s store.Spent) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	_, known := l.Spent[s.ID]
	l.Spent[s.ID] = s.Until
	if s.Person != "" && s.Until.After(l.Removed[s.Person]) {
		l.Removed[s.Person] = s.Until
	}
	if s.LoggedOut != "" && s.Until.After(l.LoggedOut[s.LoggedOut]) {
		l.LoggedOut[s.LoggedOut] = s.Until
	}
	if s.Removal != nil {
		l.Removals[s.ID] = *s.Removal
	}
	return !known
}

// report shares which people have left the configuration, or have come back to it.
func (l *ledger) report(ctx context.Context, before, next events.Logins) {
	known, now := l.removals(ctx), l.o.Now()
	l.mu.Lock()
	since := l.Changed
	l.Changed = now
	l.mu.Unlock()
	var all []store.Spent
	for _, r := range known.news(before, next, since, now) {
		all = append(all, store.Spent{ID: rand.Text(), Until: now.Add(key.MaxTokenLife), Removal: &r})
		if r.Back.IsZero() {
			all = append(all, store.Spent{ID: rand.Text(), Until: now.Add(SessionLife), Person: r.Name})
		}
	}
	for _, s := range all {
		l.learn(s)
	}
	l.keep(func() { l.Unstored = append(l.Unstored, all...) })
	l.save()
}

// removals returns those that any node has reported.
func (l *ledger) removals(ctx context.Context) removals {
	l.refresh(ctx)
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Collect(maps.Values(l.Removals))
}

// removedSince reports whether this node knows that a person's file was removed since a time. It doesn't ask the bus.
func (l *ledger) removedSince(name string, since time.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return removals(slices.Collect(maps.Values(l.Removals))).ends(claim{Name: name, Issued: since})
}

// hasEnded reports whether the owner of a session has logged out, or was removed since the login.
func (l *ledger) hasEnded(ctx context.Context, c claim) bool {
	spent := l.isSpent(ctx, c.ID)
	l.mu.Lock()
	defer l.mu.Unlock()
	return spent || c.Began.Add(SessionLife).Before(l.Removed[c.Name]) || c.Began.Add(LongSessionLife).Before(l.LoggedOut[c.Name])
}

// refresh reads now and then what this node may not have been told.
func (l *ledger) refresh(ctx context.Context) {
	l.reading.Lock()
	defer l.reading.Unlock()
	if time.Since(l.readAt) > freshFor {
		ctx, stop := context.WithTimeout(context.WithoutCancel(ctx), readWait)
		news := false
		l.since, _ = l.spent.Read(ctx, l.since, func(s store.Spent) { news = l.learn(s) || news }) // Without the stream, the file counts.
		stop()
		l.readAt = time.Now()
		if news {
			l.save()
		}
	}
}

// isSpent reports whether a session has ended or a link was used.
func (l *ledger) isSpent(ctx context.Context, id string) bool {
	l.refresh(ctx)
	l.mu.Lock()
	defer l.mu.Unlock()
	_, spent := l.Spent[id]
	return spent
}

// spend ends a session or uses a link, and reports whether this was the first time. With a majority, only one node gets true.
func (l *ledger) spend(ctx context.Context, s store.Spent) (first bool) {
	if l.isSpent(ctx, s.ID) || !l.learn(s) {
		return false
	}
	defer l.save()
	_ = l.spent.Tell(s) // It is told again until it is stored.
	ctx, stop := context.WithTimeout(context.WithoutCancel(ctx), storeWait)
	defer stop()
	err := l.spent.Put(ctx, s, l.o.Now())
	if err != nil && !errors.Is(err, bus.ErrConflict) {
		l.keep(func() { l.Unstored = append(l.Unstored, s) })
	}
	return !errors.Is(err, bus.ErrConflict)
}

// record stores an entry of the audit, now or later.
func (l *ledger) record(e store.AuditEntry) {
	l.mu.Lock()
	waiting := len(l.Entries) + len(l.Unstored)
	l.mu.Unlock()
	ctx, stop := context.WithTimeout(context.Background(), storeWait)
	defer stop()
	switch {
	case waiting == 0 && l.audit.Record(ctx, e) == nil:
	case waiting >= mostWaiting:
		l.o.Log.Error().Msgf("too much waits for a majority, so the audit will lack this: %s %s", e.Who(), e.What())
	default:
		l.keep(func() { l.Entries = append(l.Entries, e) })
		l.save()
	}
}

// keep changes what waits.
func (l *ledger) keep(change func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	change()
	select {
	case l.wake <- struct{}{}:
	default:
	}
}

// run hears the other nodes, and stores what waits, until ctx ends.
func (l *ledger) run(ctx context.Context) error {
	sub, err := l.spent.Listen(func(s store.Spent) {
		if l.learn(s) {
			l.save()
		}
	})
	if err != nil {
		return err
	}
	defer sub.Stop()
	for {
		wake, again := l.wake, (<-chan time.Time)(nil)
		if !l.flush(ctx) {
			wake, again = nil, time.After(retryEvery)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-wake:
		case <-again:
		}
	}
}

// flush stores what waits, and reports whether it could.
func (l *ledger) flush(ctx context.Context) bool {
	l.mu.Lock()
	unstored, entries := slices.Clone(l.Unstored), slices.Clone(l.Entries)
	l.mu.Unlock()
	for _, s := range unstored {
		_ = l.spent.Tell(s) // for nodes that have come back
	}
	spent := storeAll(unstored, func(s store.Spent) bool {
		err := l.spent.Put(ctx, s, l.o.Now())
		return err == nil || errors.Is(err, bus.ErrConflict)
	})
	recorded := storeAll(entries, func(e store.AuditEntry) bool { return l.audit.Record(ctx, e) == nil })
	if spent+recorded > 0 {
		l.keep(func() { l.Unstored, l.Entries = l.Unstored[spent:], l.Entries[recorded:] })
		l.save()
	}
	return spent+recorded == len(unstored)+len(entries)
}

// storeAll returns how many it stored before the first failure.
func storeAll[T any](all []T, put func(T) bool) int {
	for i, one := range all {
		if !put(one) {
			return i
		}
	}
	return len(all)
}
