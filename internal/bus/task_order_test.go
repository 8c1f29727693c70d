package bus

import (
	"errors"
	"math"
	"testing"
	"time"
)

// A process that has put a notice back comes after all others, but not for ever.
func TestOrderOfPulls(t *testing.T) {
	t.Parallel()
	works := func() error { return nil }
	near := turn{rank: func() int { return 0 }, diskFault: works}
	far := turn{rank: func() int { return math.MaxInt }, diskFault: works}
	broken := turn{rank: near.rank, diskFault: func() error { return errors.New("the disk hangs") }}
	if now := time.Now(); broken.order(now) <= near.order(now) {
		t.Error("a process whose disk fails doesn't let others go first")
	}
	near.goLast()
	if now := time.Now(); near.order(now) <= far.order(now) {
		t.Error("a process that has put a notice back doesn't come last")
	}
	if later := time.Now().Add(lastFor); near.order(later) >= far.order(later) {
		t.Error("it still comes last an hour later")
	}
}
