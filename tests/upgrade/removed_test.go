//go:build upgrade

package upgrade

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// A check is removed while it is down, in a cluster with one node of today's version. The nodes of the first release don't know
// that event: they must not remind anybody of the outage, nor notify people of its end once more, also when the check is added again.
func TestRemovedWhileDownNextToTheRelease(t *testing.T) {
	t.Parallel()
	const name, remind = "gone.example", 2 * time.Minute
	s := newStageOf(t, releasedBinary(t, format1), 3, "DMONITOR_GRACE=1h", name)
	folder := filepath.Join(s.nodes[0].Etc(), "hosts.d", name)
	text, err := os.ReadFile(filepath.Join(folder, "tcp"))
	if err != nil {
		t.Fatal(err)
	}
	check := string(text) + "remind: " + remind.String() + "\n"
	rig.Write(t, filepath.Join(folder, "tcp"), check)
	s.replace(1, "")

	s.down(name, 1)
	down := time.Now()
	if err := os.RemoveAll(folder); err != nil {
		t.Fatal(err)
	}
	s.awaitMails(name, events.Removed, 1)
	if err := s.hosts[name].Up(); err != nil {
		t.Fatal(err)
	}
	rig.Write(t, filepath.Join(folder, "tcp"), check)
	s.ready(1)
	rig.Until(t, "a reminder would have come", func() bool { return time.Since(down) > remind+30*time.Second })
	s.wantMails(name, map[events.Event]int{events.Opened: 1, events.Removed: 1})

	s.down(name, 2)
	s.up(name, 1)
	s.replace(0, "")
	s.replace(2, "")
	s.down(name, 3)
	s.up(name, 2)
	s.finished(0)
	s.wantMails(name, map[events.Event]int{events.Opened: 3, events.Removed: 1, events.Closed: 2})
	if out, code := s.nodes[2].Run("status"); code != 0 {
		t.Errorf("status after all: exit code %d\n%s", code, out)
	}
}

// wantMails checks how many mails everybody got about a host's check, by event, and that there were no others about it.
func (s *stage) wantMails(name string, want map[events.Event]int) {
	s.t.Helper()
	for _, to := range recipients {
		all := 0
		for event, n := range want {
			all += n
			if got := s.mails(name, event, to); got != n {
				s.t.Errorf("%s got %d mails that %s was %s, want %d", to, got, name, event, n)
			}
		}
		if got := s.mentions(name, to); got != all {
			s.t.Errorf("%s got %d mails about %s, want %d: %s", to, got, name, all, strings.Join(s.subjects(), "; "))
		}
	}
}

// subjects lists the mails, for a test that fails.
func (s *stage) subjects() (all []string) {
	for _, l := range s.post.Letters() {
		all = append(all, l.Taken.UTC().Format(time.TimeOnly)+" "+l.Subject)
	}
	return all
}
