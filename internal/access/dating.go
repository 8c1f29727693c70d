package access

import (
	"fmt"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Clocks is what a command knows about the time when it issues or revokes something. A revocation compares its own date with that of
// a token, a link or a credentials file. So a date that is too early harms a revocation, and one that is too late harms a token.
type Clocks struct {
	Machine time.Time
	Node    time.Time // the best time that a node knows; zero: none has answered
	Sure    bool      // nothing speaks against the node's time
	LastRan time.Time // when a node last ran on this machine; zero: never
}

// longAgo is after how long a node's last run no longer shows that the machine's clock is about right.
const longAgo = 24 * time.Hour

// Now returns the best time that is known.
func (c Clocks) Now() time.Time {
	if c.Sure || c.Machine.Before(moment.Earliest) && !c.Node.IsZero() {
		return c.Node
	}
	return c.Machine
}

// Unset reports whether the best time that is known can't be right.
func (c Clocks) Unset() bool { return c.Now().Before(moment.Earliest) }

// Behind reports whether it is probably later than this machine's clock shows, and nobody knows by how much.
func (c Clocks) Behind() bool {
	return !c.Sure && (c.Machine.Before(moment.Earliest) || moment.Ahead(c.latest(), c.Machine))
}

// Doubtful reports whether something speaks against Now.
func (c Clocks) Doubtful() bool {
	nodeDoubts := !c.Node.IsZero()
	leapt := !c.LastRan.IsZero() && c.Machine.Sub(c.LastRan) > longAgo
	return !c.Sure && (nodeDoubts || leapt || c.Behind())
}

// latest returns the latest time that it may be.
func (c Clocks) latest() time.Time {
	if c.Sure {
		return c.Node
	}
	return moment.Later(c.Machine, moment.Later(c.Node, c.LastRan))
}

// RevokeUntil returns the date for a revocation. It is no earlier than any of the known dates: those of the revocations that the name has
// already, and of its credentials in use.
func (c Clocks) RevokeUntil(known ...time.Time) time.Time {
	until := c.latest().Truncate(time.Second)
	for _, date := range known {
		until = moment.Later(until, date.Add(time.Second-1).Truncate(time.Second))
	}
	return until.UTC()
}

// WaitToIssue returns how long it takes until a revocation no longer refuses what is issued. Dates have whole seconds, and clocks differ
// a little. It returns an error for a revocation that reaches further into the future.
func WaitToIssue(r events.Revocation, now time.Time) (time.Duration, error) {
	if moment.Ahead(r.Before, now) {
		return 0, fmt.Errorf("all that is issued for the %s %s until %s is revoked, and it is only %s",
			r.Kind, r.Name, r.Before.UTC().Format(time.RFC3339), now.UTC().Format(time.RFC3339))
	}
	return max(0, r.Before.Truncate(time.Second).Add(time.Second).Sub(now)), nil
}
