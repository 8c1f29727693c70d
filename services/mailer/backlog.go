package mailer

import (
	"context"
	"errors"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/services/mailer/outbox"
)

// A mailer takes events from the log only as fast as their notices are sent. The rest waits there: see outbox/backlog.go.
const (
	eventsAtOnce = 100 // between two looks at the work that is under way
	mostUnderWay = 200 // calls that wait here, and notices that no mailer has taken
	lookAgain    = 250 * time.Millisecond
)

// intake paces the events of the consumer.
type intake struct {
	turn  chan struct{} // has room for one
	taken int           // only who has the turn uses it
}

// awaitRoom returns when this mailer may take another event.
func (m *Mailer) awaitRoom(ctx context.Context) {
	select {
	case m.intake.turn <- struct{}{}:
		defer func() { <-m.intake.turn }()
	case <-ctx.Done():
		return
	}
	m.intake.taken++
	for m.intake.taken%eventsAtOnce == 0 && ctx.Err() == nil && m.isBusy(ctx) {
		m.input(outbox.Busy{})
		sleep.For(ctx, lookAgain)
	}
}

// isBusy reports whether the bus works, and many notices are under way.
func (m *Mailer) isBusy(ctx context.Context) bool {
	untaken, err := m.bus.UntakenNotices(ctx)
	if err != nil {
		return errors.Is(err, problem.ErrSlow)
	}
	busy := untaken > mostUnderWay
	m.ask(func(s *outbox.State, _ time.Time) {
		busy = busy || s.HasHandsFull() || m.slots.waiting() > mostUnderWay
	})
	return busy
}
