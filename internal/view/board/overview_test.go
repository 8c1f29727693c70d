package board

import (
	"errors"
	"testing"
	"time"
)

func TestNodeThatMissesRunningNodesDoesNotBlameTheMajority(t *testing.T) {
	t.Parallel()
	b := New()
	b.Hidden([]string{"nyc"})
	b.Majority(errors.New("no leader"), time.Unix(1e9, 0))
	if b.cut.Reason != NoLeaderHere {
		t.Errorf("the reason is %q", b.cut.Reason)
	}
}
