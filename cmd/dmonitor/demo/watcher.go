package demo

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/demo/inbox"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// watcher stores the messages from the bus and the mails in the inbox, and lets callers wait for them.
type watcher struct {
	mu      sync.Mutex
	changed chan struct{} // closed and replaced at every change
	seen    snapshot
	failure error
}

// snapshot has everything that has arrived so far.
type snapshot struct {
	results []seenResult                   // of the story's check
	latest  map[events.Check]events.Status // of all checks
	outages []bus.Committed
	mails   []inbox.Mail
}

type seenResult struct {
	events.Result
	at time.Time
}

func newWatcher() *watcher {
	return &watcher{changed: make(chan struct{}), seen: snapshot{latest: map[events.Check]events.Status{}}}
}

func (w *watcher) update(f func(*snapshot)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f(&w.seen)
	close(w.changed)
	w.changed = make(chan struct{})
}

func (w *watcher) fail(err error) {
	w.update(func(*snapshot) { w.failure = errors.Join(w.failure, err) })
}

// follow subscribes to the results and the outages.
func (w *watcher) follow(b *bus.Bus) error {
	_, err := bus.Subscribe(b, events.AllResults, func(r events.Result) {
		w.update(func(s *snapshot) {
			s.latest[r.Check] = r.Status
			if r.Check == (events.Check{Host: hostName, Test: testName}) {
				s.results = append(s.results, seenResult{r, time.Now()})
			}
		})
	})
	if err != nil {
		return fmt.Errorf("follow the results: %w", err)
	}
	_, err = b.SubscribeOutages(func(o bus.Committed) {
		w.update(func(s *snapshot) { s.outages = append(s.outages, o) })
	})
	if err != nil {
		return fmt.Errorf("follow the outages: %w", err)
	}
	return nil
}

// followInbox stores the mails as they arrive.
func (w *watcher) followInbox(ctx context.Context, in *inbox.Inbox) error {
	for n := 1; ; n++ {
		mails, err := in.Wait(ctx, n)
		if err != nil {
			return err
		}
		n = len(mails)
		w.update(func(s *snapshot) { s.mails = mails })
	}
}

// until waits until cond returns true, but no longer than most.
func (w *watcher) until(ctx context.Context, what string, most time.Duration, cond func(snapshot) bool) error {
	ctx, cancel := context.WithTimeout(ctx, most)
	defer cancel()
	for {
		w.mu.Lock()
		ok, failure, changed := cond(w.seen), w.failure, w.changed
		w.mu.Unlock()
		switch {
		case failure != nil:
			return failure
		case ok:
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			if errors.Is(ctx.Err(), context.DeadlineExceeded) {
				return fmt.Errorf("not seen within %v: %s", most, what)
			}
			return ctx.Err()
		}
	}
}

// now returns a copy of what has arrived so far.
func (w *watcher) now() snapshot {
	w.mu.Lock()
	defer w.mu.Unlock()
	return snapshot{slices.Clone(w.seen.results), maps.Clone(w.seen.latest), slices.Clone(w.seen.outages), slices.Clone(w.seen.mails)}
}

// since lists the results that arrived after a given time, newest last.
func (s snapshot) since(t time.Time) []seenResult {
	i := slices.IndexFunc(s.results, func(r seenResult) bool { return r.at.After(t) })
	if i < 0 {
		return nil
	}
	return s.results[i:]
}

// nodesWith lists the nodes with such a vote since a given time.
func (s snapshot) nodesWith(v events.Vote, t time.Time) []string {
	var out []string
	for _, r := range s.since(t) {
		if r.Status.Vote() == v && !slices.Contains(out, r.Node) {
			out = append(out, r.Node)
		}
	}
	slices.Sort(out)
	return out
}
