//go:build upgrade

package upgrade

import (
	"slices"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/tests/rig"
)

// A new and an old node are left of five. They have no majority, agree on an outage, and one of them notifies people without
// a majority. The other one, and those that come back, understand who was notified, also of troubles with dmonitor itself:
// when the event is committed, nobody is notified again.
func TestVersionsWithoutMajority(t *testing.T) {
	t.Parallel()
	t.Run("today's beside the last release", func(t *testing.T) { t.Parallel(); withoutMajority(t, rig.ReleasedBinary(t, lastRelease), "") })
	t.Run("a newer one beside today's", func(t *testing.T) { t.Parallel(); withoutMajority(t, "", newer(t)) })
}

func withoutMajority(t *testing.T, others, first string) {
	// Of five, because then every log has a copy on each node: of four, two may have the majority of one log by chance.
	s := newStageOf(t, others, 5, "DMONITOR_GRACE=5s", "web.example")
	s.replace(0, first) // It notifies people, because its name comes first.
	for _, n := range s.nodes[2:] {
		n.Kill()
	}
	s.down("web.example", 1)
	if !slices.ContainsFunc(s.post.Letters(), func(l rig.Letter) bool { return strings.Contains(l.Text, "without a majority") }) {
		t.Errorf("no mail says that it was sent without a majority")
	}
	rig.Until(t, "the operator is notified that there is no majority", func() bool {
		return slices.ContainsFunc(s.post.Letters(), func(l rig.Letter) bool { return l.Header.Get("X-Dmonitor-Trouble") == string(events.TroubleMajority) })
	})
	for _, n := range s.nodes[2:] {
		n.Start()
	}
	s.ready(2)
	rig.Until(t, "the opening is committed", func() bool { return len(s.history(1)) >= 1 })
	s.up("web.example", 1)
	rig.Until(t, "the operator is notified that all is OK again", func() bool {
		n := 0
		for _, l := range s.post.Letters() {
			switch {
			case l.Header.Get("X-Dmonitor-Trouble") == "":
			case l.Header.Get("X-Dmonitor-Event") == string(events.Ended):
				n--
			case l.Header.Get("X-Dmonitor-Event") == string(events.Began):
				n++
			}
		}
		return n == 0
	})
	s.finished(1)
	troubles := s.once(s.history(1))
	if troubles[string(events.Began)] == 0 {
		t.Error("the operator got no mail about dmonitor itself")
	}
	for _, n := range s.nodes {
		n.Stop()
	}
	for _, l := range s.logs() {
		if unread.MatchString(l.Message+l.Error) && !memory(l) {
			t.Errorf("%s: %s (%s)", l.Level, l.Message, l.Error)
		}
	}
}
