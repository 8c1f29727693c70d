//go:build upgrade

package upgrade

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// Somebody creates a rota while only one node is of today's version. Nodes of the last release may handle an event
// first. The person on call is notified once all the same, and so is everybody else.
func TestRotaNextToTheLastRelease(t *testing.T) {
	t.Parallel()
	const name, ann = "web.example", "ann@example.com"
	s := newStageOf(t, rig.ReleasedBinary(t, lastRelease), 3, "DMONITOR_GRACE=1h", name)
	s.replace(1, "")
	rig.Write(t, filepath.Join(s.nodes[1].Etc(), "oncall.d/ops"), "daily from 2026-01-01 00:00 UTC  "+ann+"\n")
	rig.Write(t, filepath.Join(s.nodes[1].Etc(), "alert.d/rota/ops"), "operator: false\n")
	rig.Until(t, "the rota is in force", func() bool {
		out, _ := s.nodes[1].Run("whom", name+"/tcp", "--json")
		return strings.Contains(out, ann)
	})
	s.down(name, 1)
	rig.Until(t, "the person on call is notified", func() bool { return s.mails(name, events.Opened, ann) > 0 })
	s.replace(0, "")
	s.replace(2, "")
	s.up(name, 1)
	rig.Until(t, "the person on call is notified of the end", func() bool { return s.mails(name, events.Closed, ann) > 0 })
	s.finished(0)
	for _, to := range append([]string{ann}, recipients...) {
		for _, event := range []events.Event{events.Opened, events.Closed} {
			if n := s.mails(name, event, to); n != 1 {
				t.Errorf("%s got %d mails that the check was %s, want 1", to, n, event)
			}
		}
	}
}
