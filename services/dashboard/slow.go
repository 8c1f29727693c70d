package dashboard

import (
	"context"
	"net/http"
	"sync"
	"time"
)

// Limits of slow reads.
const (
	slowPatience = 500 * time.Millisecond // of a page; then it shows an older answer, or says that it is still reading
	slowLimit    = 5 * time.Minute        // for one read
	slowKept     = 30 * time.Minute       // after its last use
	slowMost     = 8                      // answers of one kind
	slowRest     = 30                     // a read that made a page wait is repeated only after this many times its duration
)

// slow keeps answers for which a whole log must be read, by their question. With many checks that takes longer than a page may, so it
// happens in the background. The zero value is ready.
type slow[V any] struct {
	mu  sync.Mutex
	all map[string]*slowAnswer[V]
}

type slowAnswer[V any] struct {
	value   V
	known   bool
	err     error     // of the last read
	good    time.Time // until when the value needn't be read again
	used    time.Time
	reading chan struct{} // closed when the read ends; nil: there is none
	stop    context.CancelFunc
	forget  *time.Timer
}

// question says how to get an answer.
type question[V any] struct {
	key   string
	fresh time.Duration // for how long the answer is good
	read  func(context.Context) (V, error)

	awaited <-chan struct{} // if it is set, get waits for the read until this is closed, instead of for slowPatience
}

// get returns the answer to a question. Without an error, known is false while the first read is under way. Reads end when over is closed.
func (s *slow[V]) get(over <-chan struct{}, q question[V]) (value V, known bool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	a := s.answer(q.key)
	begins := a.reading == nil && !time.Now().Before(a.good)
	if begins {
		s.begin(over, a, q)
	}
	if reading := a.reading; reading != nil && (begins || !a.known || q.awaited != nil) {
		impatient := time.After(slowPatience)
		if q.awaited != nil {
			impatient = nil
		}
		s.mu.Unlock()
		select {
		case <-reading:
		case <-impatient:
		case <-q.awaited:
		}
		s.mu.Lock()
	}
	return a.value, a.known, a.err
}

// download gives a request the time to wait for a slow read, and returns what question.awaited takes.
func download(w http.ResponseWriter, r *http.Request) <-chan struct{} {
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(2 * slowLimit)) // If that fails, the server's deadline applies.
	return r.Context().Done()
}

// answer returns the entry for a key. If there are too many, the one that was not used for the longest time goes.
func (s *slow[V]) answer(key string) *slowAnswer[V] {
	if s.all == nil {
		s.all = map[string]*slowAnswer[V]{}
	}
	a := s.all[key]
	if a == nil {
		if len(s.all) >= slowMost {
			s.drop(s.oldest())
		}
		a = &slowAnswer[V]{stop: func() {}}
		a.forget = time.AfterFunc(slowKept, func() { s.mu.Lock(); defer s.mu.Unlock(); s.drop(key) })
		s.all[key] = a
	}
	a.used = time.Now()
	a.forget.Reset(slowKept)
	return a
}

func (s *slow[V]) oldest() (key string) {
	var used time.Time
	for k, a := range s.all {
		if used.IsZero() || a.used.Before(used) {
			key, used = k, a.used
		}
	}
	return key
}

func (s *slow[V]) drop(key string) {
	if a := s.all[key]; a != nil {
		a.stop()
		a.forget.Stop()
		delete(s.all, key)
	}
}

func (s *slow[V]) begin(over <-chan struct{}, a *slowAnswer[V], q question[V]) {
	ctx, stop := context.WithTimeout(context.Background(), slowLimit)
	reading, began := make(chan struct{}), time.Now()
	a.reading, a.stop = reading, stop
	go func() {
		select {
		case <-over:
		case <-reading:
		}
		stop()
	}()
	go func() {
		defer close(reading)
		value, err := q.read(ctx)
		s.mu.Lock()
		defer s.mu.Unlock()
		a.reading, a.err = nil, err
		if err != nil {
			return
		}
		rest := q.fresh
		if took := time.Since(began); took > slowPatience {
			rest = max(rest, slowRest*took)
		}
		a.value, a.known, a.good = value, true, time.Now().Add(rest)
	}()
}
