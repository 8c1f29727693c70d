//go:build upgrade

package upgrade

import (
	"regexp"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Three nodes are upgraded, one after the other, and one goes back. In each phase, people are notified once of the opening
// and once of the end of an outage that all three nodes must agree on. The same goes for an outage that began before the
// upgrade and ends after it.
func TestUpgradeOneNodeAtATime(t *testing.T) {
	t.Parallel()
	binary := newer(t)
	// Nobody should be notified about dmonitor itself while a node is away for some seconds, however slow the machine.
	s := newStage(t, 3, "DMONITOR_GRACE=1h", "all.example", "long.example")
	outages := 0
	turn := func() {
		t.Helper()
		outages++
		s.down("all.example", outages)
		s.up("all.example", outages)
	}
	turn()
	s.down("long.example", 1)
	for i := range s.nodes {
		s.replace(i, binary)
		turn()
	}
	s.replace(1, "")
	turn()
	s.up("long.example", 1)
	s.finished(0)

	history := s.history(1)
	s.once(history)
	by := map[events.Event]int{}
	for _, o := range history {
		by[o.Event]++
		if o.Host == "all.example" && o.Event == events.Opened && len(o.Witnesses(events.Down)) != len(s.nodes) {
			t.Errorf("opened by %v, want all nodes", o.Witnesses(events.Down))
		}
	}
	if by[events.Opened] != outages+1 || by[events.Closed] != outages+1 || len(history) != 2*(outages+1) {
		t.Errorf("the log has %v, want %d outages", by, outages+1)
	}
	for _, n := range s.nodes {
		n.Stop()
	}
	s.checkLogs()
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

// slowStart reports whether the line only says that the cluster took long to form, as it does on a busy machine.
func slowStart(l logLine) bool {
	noAnswer := strings.HasSuffix(l.Error, "context deadline exceeded") || strings.HasSuffix(l.Error, "no responders available for request")
	return strings.HasPrefix(l.Message, "can't read the log of outages yet") && noAnswer ||
		strings.HasPrefix(l.Message, "can't read the merged configuration; until then") && l.firstStart
}

// checkLogs checks that old and new nodes read each other's messages, and that nothing is worse than a warning. A restart
// explains many warnings (a member is away, too few nodes can judge), and more of them on a slow machine.
func (s *stage) checkLogs() {
	s.t.Helper()
	seen := map[string]bool{}
	for _, l := range s.logs() {
		if memory(l) || slowStart(l) || l.Level == "warn" && !unread.MatchString(l.Message+l.Error) || seen[l.Message] {
			continue
		}
		seen[l.Message] = true
		s.t.Errorf("%s: %s (%s)", l.Level, l.Message, l.Error)
	}
}
