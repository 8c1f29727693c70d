package backtestdesk

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
)

// On a machine with one core, Go lets a busy goroutine run for 10 ms before it looks at the network, and a notification needs the network
// dozens of times. So a backtest stops more often than that.
const (
	timeSlice   = 2 * time.Millisecond   // how long a backtest works without a pause
	shortPause  = 200 * time.Microsecond // enough for all that waits to get its turn
	mostYielded = 100 * time.Millisecond // for how long a backtest stands still while the mailer is busy; it must also end in a storm
)

// pace lets notifications go first.
type pace struct {
	ctx   context.Context // of the one backtest that it paces
	busy  func() bool
	began time.Time // the present time slice
}

func newPace(ctx context.Context, busy func() bool) *pace {
	return &pace{ctx: ctx, busy: busy, began: time.Now()}
}

// goOn pauses if the backtest has worked for a while, and returns an error if it must end.
func (p *pace) goOn() error {
	if time.Since(p.began) < timeSlice {
		return nil
	}
	stopped := time.Now()
	p.pause(shortPause)
	for p.busy() && time.Since(stopped) < mostYielded && p.ctx.Err() == nil {
		p.pause(timeSlice)
	}
	p.began = time.Now()
	return p.ctx.Err()
}

func (p *pace) pause(d time.Duration) {
	sleep.For(p.ctx, d)
}
