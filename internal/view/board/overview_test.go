package board

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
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

func TestASingleNodeBlamesItsDisk(t *testing.T) {
	t.Parallel()
	b, now := New(), time.Unix(1e9, 0)
	b.Lone(true)
	b.Majority(errors.New("no space left"), now)
	shown := b.Overview(now).Causes().Troubles[0]
	if shown.Kind != events.TroubleDisk || !strings.HasPrefix(shown.Reason, "the disk") || !strings.Contains(shown.Remedy, "disk") {
		t.Errorf("%+v", shown)
	}
}
