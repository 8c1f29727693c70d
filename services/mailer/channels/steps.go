package channels

import (
	"context"
	"crypto/sha256"
	"errors"
	"maps"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
)

// Some notifications take several requests. If one fails, the notification is sent again, perhaps together with others. The requests that
// the service has accepted must not be repeated then: they would use up its quota, or reach people twice.

// step is one request of a notification.
type step struct {
	name string // the same in each attempt, and for no other request to this recipient; empty: the request is always made
	do   func(context.Context) *Failure
}

// keepAccepted is how long a step is remembered. The mailer gives up earlier.
const keepAccepted = 25 * time.Hour

// acceptedSteps has the accepted steps of notifications that failed as a whole. Another node knows nothing of them, and repeats each once.
var acceptedSteps = memory{at: map[stepID]time.Time{}}

type stepID [sha256.Size]byte

type memory struct {
	mu sync.Mutex
	at map[stepID]time.Time
}

func (m *memory) has(id stepID) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return time.Since(m.at[id]) < keepAccepted
}

// settle remembers the accepted steps of an attempt that failed, and forgets those of one that succeeded.
func (m *memory) settle(ids []stepID, failed bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if failed {
		maps.DeleteFunc(m.at, func(_ stepID, at time.Time) bool { return time.Since(at) >= keepAccepted })
	}
	for _, id := range ids {
		if failed {
			m.at[id] = time.Now()
		} else {
			delete(m.at, id)
		}
	}
}

// run makes the steps that the service hasn't accepted yet, and returns the first failure. The steps of one chain are made in order, until
// one fails. So many chains are under way at the same time. A failure stops the others only if the service asks for a pause.
func (c *call) run(ctx context.Context, atOnce int, chains [][]step) *Failure {
	var (
		group  errgroup.Group
		paused atomic.Pointer[Failure]
		mu     sync.Mutex
		done   []stepID
	)
	group.SetLimit(atOnce)
	to := asJSON([]any{c.Recipient, c.url, c.values})
	for _, chain := range chains {
		group.Go(func() error {
			for _, s := range chain {
				id := stepID(sha256.Sum256([]byte(string(to) + s.name)))
				if !acceptedSteps.has(id) {
					if f := s.make(ctx, &paused); f != nil {
						return f
					}
				}
				if s.name != "" {
					mu.Lock()
					done = append(done, id)
					mu.Unlock()
				}
			}
			return nil
		})
	}
	var f *Failure
	errors.As(group.Wait(), &f)
	acceptedSteps.settle(done, f != nil)
	if pause := paused.Load(); pause != nil {
		return pause
	}
	return f
}

// make makes the request, unless the service has asked for a pause.
func (s step) make(ctx context.Context, paused *atomic.Pointer[Failure]) *Failure {
	if f := paused.Load(); f != nil {
		return f
	}
	f := s.do(ctx)
	if f != nil && f.status == http.StatusTooManyRequests {
		paused.Store(f)
	}
	return f
}

// step returns a step that makes a request. of identifies what it is about, and what tells it from other requests about that.
func (c *call) step(of, what string, r request) step {
	s := step{do: func(ctx context.Context) *Failure {
		_, f := c.do(ctx, r)
		return f
	}}
	if of != "" {
		s.name = of + " " + what
	}
	return s
}
