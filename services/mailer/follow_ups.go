package mailer

import (
	"context"
	"sync"
)

// followUps runs what goes on after a notification has ended, for as long as the mailer runs.
type followUps struct {
	wake chan struct{} // has room for one

	mu      sync.Mutex
	waiting []func(context.Context)
}

// add starts a function in a goroutine of its own. It never blocks.
func (f *followUps) add(do func(context.Context)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.waiting = append(f.waiting, do)
	select {
	case f.wake <- struct{}{}:
	default:
	}
}

// run returns when ctx has ended, and all functions have.
func (f *followUps) run(ctx context.Context) error {
	var running sync.WaitGroup
	defer running.Wait()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-f.wake:
		}
		f.mu.Lock()
		for _, do := range f.waiting {
			running.Go(func() { do(ctx) })
		}
		f.waiting = nil
		f.mu.Unlock()
	}
}
