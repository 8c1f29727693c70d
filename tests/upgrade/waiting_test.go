//go:build upgrade

package upgrade

import (
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// Nodes of the last release have notices that wait for a retry. They are sent after the last node is upgraded, and so are
// notices that old and new nodes had waiting at the same time: each once, and those whose outage has ended by then in one
// message.
func TestWaitingNoticesSurviveTheUpgrade(t *testing.T) {
	t.Parallel()
	s := newStageOf(t, rig.ReleasedBinary(t, lastRelease), 3, "DMONITOR_GRACE=1h", "over.example", "old.example", "mixed.example", "new.example")
	var away atomic.Bool
	away.Store(true)
	var refused atomic.Int32
	s.post.Watch(func(step rig.Step, _ *rig.Letter) error {
		if step == rig.Content && away.Load() {
			refused.Add(1)
			return rig.ErrNotNow
		}
		return nil
	})
	goes := func(change func(), name string) {
		before := refused.Load()
		change()
		rig.Until(t, "the mail server refuses the notices about "+name, func() bool { return refused.Load() >= before+int32(len(recipients)) })
	}
	goesDown := func(name string) { goes(s.hosts[name].Down, name) }
	goesDown("over.example")
	goes(func() {
		if err := s.hosts["over.example"].Up(); err != nil {
			t.Fatal(err)
		}
		rig.Until(t, "the outage is over", func() bool {
			return slices.ContainsFunc(s.history(0), func(o events.Outage) bool { return o.Event == events.Closed })
		})
	}, "over.example")
	goesDown("old.example")
	s.replace(0, "")
	goesDown("mixed.example")
	s.replace(1, "")
	s.replace(2, "")
	goesDown("new.example")
	away.Store(false)
	rig.Until(t, "everybody was notified of everything", func() bool {
		for name := range s.hosts {
			for _, to := range recipients {
				if s.mentions(name, to) < 1 {
					return false
				}
			}
		}
		return true
	})
	s.finished(0)
	for name := range s.hosts {
		for _, to := range recipients {
			if n := s.mentions(name, to); n != 1 {
				t.Errorf("%s was notified of %s %d times: %s", to, name, n, strings.Join(s.subjects(), "; "))
			}
		}
	}
}
