package arbiter

import (
	"context"
	"errors"

	"github.com/dmonitor/dmonitor/pkg/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// findLost asks the log's leader about each event that this arbiter knows and a copy of the log lacks. read is that copy.
//
// It asks twice: a node that has stood still answers as the leader until it hears of its successor.
func (a *Arbiter) findLost(ctx context.Context, read map[events.Check]bus.Committed) {
	missing := a.missingIn(ctx, read)
	if !a.askLeader(ctx, missing, read) {
		return
	}
	if missing = a.missingIn(ctx, read); len(missing) == 0 || !pause(ctx, logPatience) || !a.askLeader(ctx, missing, read) {
		return
	}
	for check, seq := range missing {
		a.put(ctx, rewound(check, read[check], seq))
	}
}

// missingIn returns the checks whose last known event a reading lacks, each with the sequence of that event.
func (a *Arbiter) missingIn(ctx context.Context, read map[events.Check]bus.Committed) map[events.Check]uint64 {
	var missing map[events.Check]uint64
	if a.do(ctx, func() {
		missing = round.Missing(a.state, func(c events.Check) round.Committed { return committed(read[c]) })
	}) != nil {
		return nil
	}
	return missing
}

// askLeader puts the leader's last events of some checks into a reading, and reports whether it did. If not, the next reading tries again.
func (a *Arbiter) askLeader(ctx context.Context, checks map[events.Check]uint64, read map[events.Check]bus.Committed) bool {
	if len(checks) == 0 || a.bus.Majority(ctx) != nil { // Without a leader any copy would answer.
		return false
	}
	for check := range checks {
		last, err := a.bus.LastOutage(ctx, check)
		if err != nil && !errors.Is(err, bus.ErrNotFound) {
			return false
		}
		read[check] = last
	}
	return true
}

func rewound(check events.Check, last bus.Committed, from uint64) round.Rewound {
	last.Check = check
	return round.Rewound{Committed: committed(last), From: from}
}
