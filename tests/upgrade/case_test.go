//go:build upgrade

package upgrade

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// Two nodes of the first release have two spellings of a host, and so two checks of it. Today's nodes have one. The cluster
// is upgraded while the host is down: each DOWN that people got has one end, and from then on they are notified of the host
// once.
func TestHostsThatDifferInCase(t *testing.T) {
	t.Parallel()
	const kept, other = "Web.example", "web.example"
	s := newStageOf(t, programOf(t, format1), 3, "DMONITOR_GRACE=1h", kept)
	text, err := os.ReadFile(filepath.Join(s.nodes[0].Etc(), "hosts.d", kept, "tcp"))
	if err != nil {
		t.Fatal(err)
	}
	rig.Write(t, filepath.Join(s.nodes[1].Etc(), "hosts.d", other, "tcp"), string(text))
	results := rig.Subscribe(t, s.nodes[2].Addr+":4222", "dmonitor.results.*.tcp."+other)
	rig.Until(t, "the second check runs", func() bool { return len(results.Events()) >= 3 })
	s.down(kept, 1)
	s.awaitMails(other, events.Opened, 1)

	s.upgradeAll()
	s.awaitMails(other, events.Removed, 1)
	s.up(kept, 1)
	s.down(kept, 2)
	s.up(kept, 2)
	s.finished(0)
	s.wantMails(kept, map[events.Event]int{events.Opened: 2, events.Closed: 2})
	s.wantMails(other, map[events.Event]int{events.Opened: 1, events.Removed: 1})
}
