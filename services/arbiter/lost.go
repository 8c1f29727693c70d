package arbiter

import (
	"context"
	"errors"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// findLost asks the log's leader about each event that this arbiter knows and a copy of the log lacks. read is that copy.
func (a *Arbiter) findLost(ctx context.Context, read map[events.Check]bus.Committed) {
	var missing map[events.Check]uint64
	err := a.do(ctx, func() {
		missing = round.Missing(a.state, func(c events.Check) round.Committed { return committed(read[c]) })
	})
	if err != nil || len(missing) == 0 || a.bus.Majority(ctx) != nil { // Without a leader any copy would answer.
		return
	}
	for check, seq := range missing {
		last, err := a.bus.LastOutage(ctx, check)
		if err != nil && !errors.Is(err, bus.ErrNotFound) {
			return // The next reading tries again.
		}
		a.put(ctx, rewound(check, last, seq))
	}
}

func rewound(check events.Check, last bus.Committed, from uint64) round.Rewound {
	last.Check = check
	return round.Rewound{Committed: committed(last), From: from}
}
