//go:build upgrade

package upgrade

import (
	"regexp"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// Three nodes of the last release are upgraded, one after the other, and go back in the same way. The old nodes then have what today's nodes
// stored: a silence, and notifications that wait for a retry.
func TestUpgradeOneNodeAtATime(t *testing.T) {
	t.Parallel()
	old := quick(t, lastRelease)
	old.keyed = true
	r := beginRolling(old.start(t, "all.example", "long.example", "late.example", "quiet.example"))
	r.roll("", 0, 1, 2)
	r.mustRun("silence", "quiet.example", "--for", "1h", "--because", "new disks")
	accept := r.downAndRefused("late.example")
	r.awaitRecords()
	r.roll(old.binary, 0, 1, 2)
	// Each step has caused attempts, and an old mailer doubles its pause with each, to several minutes. One more step ends that pause.
	r.post.Watch(nil)
	r.roll(old.binary, 0)
	accept()
	r.up("late.example", 1)
	r.outages++
	rig.Until(t, "an old node lists the silence", func() bool {
		out, _ := r.nodes[0].Run("silences")
		return strings.Contains(out, "new disks")
	})
	r.end()
}

// Three of today's nodes are upgraded, one after the other, and one goes back.
func TestRollingUpgradeToANewerVersion(t *testing.T) {
	t.Parallel()
	binary := newer(t)
	r := beginRolling(newStage(t, 3, "DMONITOR_GRACE=1h", "all.example", "long.example"))
	r.roll(binary, 0, 1, 2)
	r.roll("", 1)
	r.end()
}

// rolling is a rolling upgrade. In each phase, people are notified once of the opening and once of the end of an outage that all three
// nodes must agree on: that of all.example. The same goes for that of long.example, which begins before the upgrade and ends after it.
type rolling struct {
	*stage
	turns   int // the outages of all.example
	outages int // those of other hosts
}

func beginRolling(s *stage) *rolling {
	s.t.Helper()
	r := &rolling{stage: s, outages: 1}
	r.down("long.example", 1)
	r.turn()
	return r
}

func (r *rolling) turn() {
	r.t.Helper()
	r.turns++
	r.down("all.example", r.turns)
	r.up("all.example", r.turns)
}

// roll replaces the program of these nodes, one at a time; empty: by today's.
func (r *rolling) roll(binary string, nodes ...int) {
	r.t.Helper()
	for _, i := range nodes {
		r.replace(i, binary)
		r.turn()
	}
}

// end checks the mails, the log of outages and what the nodes have logged.
func (r *rolling) end() {
	r.t.Helper()
	r.up("long.example", 1)
	r.finished(0)

	history := r.history(1)
	r.once(history)
	by := map[events.Event]int{}
	for _, o := range history {
		by[o.Event]++
		if o.Host == "all.example" && o.Event == events.Opened && len(o.Witnesses(events.Down)) != len(r.nodes) {
			r.t.Errorf("opened by %v, want all nodes", o.Witnesses(events.Down))
		}
	}
	if want := r.turns + r.outages; by[events.Opened] != want || by[events.Closed] != want || len(history) != 2*want {
		r.t.Errorf("the log has %v, want %d outages", by, want)
	}
	for _, n := range r.nodes {
		n.Stop()
	}
	r.checkLogs()
}

// unread matches log lines about a message that could not be read.
var unread = regexp.MustCompile(`message on .* refused|can't be read|can't read the (latest results|log of outages|merged configuration)|` +
	`passed over|left to a newer|dropped|decode|version`)

// memory reports whether the line is about the stream of results, which can't be read for a moment: it is in memory, and is
// created anew when the members that had it restart, whatever their versions.
func memory(l logLine) bool {
	older := strings.HasPrefix(l.Message, "the last results can't be read; going on")
	return (older || strings.HasPrefix(l.Message, "can't read the latest results")) && strings.Contains(l.Error, "read stream RESULTS")
}

// checkLogs checks that old and new nodes read each other's messages, and that nothing is worse than a warning. A restart
// explains many warnings (a member is away, too few nodes can judge).
func (s *stage) checkLogs() {
	s.t.Helper()
	seen := map[string]bool{}
	for _, l := range s.logs() {
		if memory(l) || l.Level == "warn" && !unread.MatchString(l.Message+l.Error) || seen[l.Message] {
			continue
		}
		seen[l.Message] = true
		s.t.Errorf("%s: %s (%s)", l.Level, l.Message, l.Error)
	}
}
