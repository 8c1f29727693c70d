package mailer

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/faketime"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// TestAlive: Alive returns as long as the mailer takes steps, and before it runs.
func TestAlive(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		m, _ := idle(t, faketime.Member(t).Bus(0), "127.0.0.1:1")
		alive := func(wait time.Duration) error {
			ctx, cancel := context.WithTimeout(t.Context(), wait)
			defer cancel()
			return m.Alive(ctx)
		}
		if err := alive(patience); err != nil {
			t.Errorf("before it runs: %v", err)
		}
		background(t, m.Run)
		hangs, proceed := make(chan struct{}), make(chan struct{})
		m.post(func(*outbox.State, time.Time) { close(hangs); <-proceed })
		<-hangs
		if err := alive(50 * time.Millisecond); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("while a step hangs: %v", err)
		}
		close(proceed)
		if err := alive(patience); err != nil {
			t.Errorf("afterwards: %v", err)
		}
	})
}
