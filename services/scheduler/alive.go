package scheduler

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/internal/proc"
)

// maxSilence is how long the fallback may stand still: ten of its turns.
const maxSilence = 10 * fallbackPause

// Alive returns nil if the scheduler works: its fallback, which needs no other node, looks for missing jobs. Otherwise, also
// before Run has begun, it returns ctx's error when ctx ends.
func (s *Scheduler) Alive(ctx context.Context) error {
	return proc.Answers(ctx, func() bool {
		k := s.fallbackNow.Load()
		if k == nil {
			return false
		}
		k.mu.Lock()
		defer k.mu.Unlock()
		return time.Since(k.lastTurn) < maxSilence
	})
}
