package arbiter

import (
	"context"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/base/ticker"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
	"github.com/dmonitor/dmonitor/services/arbiter/trouble"
)

// votersEvery is how often the arbiter looks for votes of nodes that are gone for good.
const votersEvery = 10 * time.Second

// watchVoters takes the votes from nodes that were forgotten, removed or renamed. It reads nothing while all whose votes matter are up.
func (a *Arbiter) watchVoters(ctx context.Context) {
	for sleep.For(ctx, ticker.Until(votersEvery)) {
		var absent []string
		var gone map[string]time.Time
		err := a.do(ctx, func() {
			absent = round.AbsentVoters(a.state)
			gone = trouble.Removed(a.troubles)
		})
		if err != nil || len(absent) == 0 {
			continue
		}
		asking, stop := context.WithTimeout(ctx, votersEvery)
		forgotten := store.Forgotten(asking, a.bus, absent)
		stop()
		for _, node := range absent {
			if at := moment.Later(gone[node], forgotten[node]); !at.IsZero() {
				a.put(ctx, round.Forgotten{Node: node, At: at})
			}
		}
	}
}
