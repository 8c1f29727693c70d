package arbiter

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
)

// giveWay is how long an arbiter whose clock is in doubt waits before it writes an event. Another arbiter is first then, or the others have
// said what time it is. So the event has the right time, by which all nodes apply silences and escalations.
const giveWay = 3 * time.Second

// correction returns how the state machines get the times of their events from the machine's clock.
func (a *Arbiter) correction() moment.Correction {
	return moment.Correction{Read: time.Now(), True: a.clock.Now()}
}

// awaitClock reports whether an event that was dated just now may be written. If not, the next attempt has a better time.
func (a *Arbiter) awaitClock(ctx context.Context) bool {
	ahead, unsettled := a.clock.Ahead(), a.clock.Unsettled()
	if a.bus.Alone() || ahead == 0 && !unsettled {
		return true
	}
	if unsettled && len(a.bus.Members()) == 0 { // Nothing can be stored now, and the others may connect during the attempt.
		return false
	}
	for until := time.Now().Add(giveWay); time.Now().Before(until) && (ahead != 0 || a.clock.Unsettled()); {
		if !sleep.For(ctx, giveWay/30) {
			return false
		}
	}
	return (a.clock.Ahead() - ahead).Abs() <= moment.Slack
}
