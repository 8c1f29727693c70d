package mailer

import (
	"context"
	"sync"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment/wallclock"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
)

// Clock says what is known about the machine's clock. A *bus.Clock is one.
type Clock interface {
	Ahead() time.Duration
	Unsettled() bool
	Confirmed() bool
}

// now returns the best time that is known, for all that is compared with the times of other nodes, or that people read. Its monotonic
// reading is that of time.Now, so it also measures time-outs.
func (m *Mailer) now() time.Time { return wallclock.Moved(time.Now(), -m.clock.Ahead()) }

// awaitClock waits until the other nodes have said what time it is, if this one's clock may be far off. Otherwise every reminder and
// escalation might seem due. It doesn't wait for long: the others may be gone. Meanwhile it answers other mailers from the journal.
func (m *Mailer) awaitClock(ctx context.Context) {
	if !m.clock.Unsettled() {
		return
	}
	var answering sync.WaitGroup
	defer answering.Wait()
	ctx, cancel := context.WithTimeout(ctx, m.timing.configured)
	defer cancel()
	answering.Go(func() { m.answerBeforeStart(ctx) })
	for m.clock.Unsettled() && ctx.Err() == nil {
		sleep.For(ctx, m.timing.due/10)
	}
}
