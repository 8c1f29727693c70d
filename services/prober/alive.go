package prober

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/internal/proc"
)

// maxSilence is how old the latest presence may be, which is published each second, and how long the lock may be held: a
// hundred times what a full queue takes.
const maxSilence = 10 * time.Second

// Alive returns nil if the prober works: it publishes its presence, and its lock is free. Otherwise, also before Run has
// begun, it returns ctx's error when ctx ends.
func (p *Prober) Alive(ctx context.Context) error {
	return proc.Answers(ctx, func() bool {
		p.mu.Lock()
		defer p.mu.Unlock()
		return time.Since(p.lastPresence) < maxSilence
	})
}
