package arbiter

import (
	"context"
	"errors"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
	"github.com/dmonitor/dmonitor/internal/bus"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// lastEvent returns the last event of a check in the log.
type lastEvent func(context.Context, events.Check) (bus.Committed, error)

// findLost asks the log's leader about each event that this arbiter knows and a copy of the log lacks. read is that copy.
//
// It asks twice, some time apart: a node that has stood still answers as the leader until it hears of its successor.
func (a *Arbiter) findLost(ctx context.Context, read map[events.Check]bus.Committed, leader lastEvent, apart time.Duration) (lost []round.Rewound) {
	missing := a.missingIn(ctx, read)
	if !askLeader(ctx, leader, missing, read) {
		return nil
	}
	if missing = a.missingIn(ctx, read); len(missing) == 0 || !sleep.For(ctx, apart) || !askLeader(ctx, leader, missing, read) {
		return nil
	}
	for check, seq := range a.missingIn(ctx, read) {
		if missing[check] == seq {
			lost = append(lost, rewound(check, read[check], seq))
		}
	}
	return lost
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
func askLeader(ctx context.Context, leader lastEvent, checks map[events.Check]uint64, read map[events.Check]bus.Committed) bool {
	for check := range checks {
		last, err := leader(ctx, check)
		if err != nil && !errors.Is(err, bus.ErrNotFound) {
			return false
		}
		read[check] = last
	}
	return len(checks) > 0
}

func (a *Arbiter) lastByLeader(ctx context.Context, check events.Check) (bus.Committed, error) {
	if err := a.bus.Majority(ctx); err != nil { // Without a leader any copy would answer.
		return bus.Committed{}, err
	}
	return a.bus.LastOutage(ctx, check)
}

func rewound(check events.Check, last bus.Committed, from uint64) round.Rewound {
	last.Check = check
	return round.Rewound{Committed: committed(last), From: from}
}
