//go:build netns

package netns

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// Delays in one direction. A member gives up a call to another one after a second, and the server has no setting for that. So at the
// first delay a connection that exists works, but a new one is rarely made.
const (
	atTheLimit    = 500 * time.Millisecond
	belowTheLimit = 400 * time.Millisecond
)

// newSlowStage returns a stage, and the cable of each node, still without a delay.
func newSlowStage(t *testing.T) (*stage, map[string]*rig.Cable) {
	t.Helper()
	cables := map[string]*rig.Cable{one: {}, two: {}, three: {}}
	return newStage(t, settings{interval: 3 * time.Second, timeout: 3 * time.Second, slow: cables}), cables
}

// Each node in turn is half a second away from all others, so an answer takes a second. One of them leads the log. There is no false
// outage, and people are notified once of a real one. No notification is lost on its way to a mailer, to come again 20 s later.
func TestLatency(t *testing.T) {
	s, cables := newSlowStage(t)
	for n, far := range nodes {
		cable := cables[far]
		cable.SetDelay(atTheLimit)
		before := cable.Sent()
		s.awaitResults(3, nodes...)
		s.wantExactly(n, n, nodes...)
		s.host.Down()
		s.awaitEvents(n+1, n, nodes...)
		s.awaitResults(1, nodes...)
		s.up()
		s.awaitEvents(n+1, n+1, nodes...)
		s.wantExactly(n+1, n+1, nodes...)
		if cable.Sent() == before {
			t.Error("nothing went through the slow cable: the test has shown nothing")
		}
		cable.SetDelay(0)
	}
	s.awaitWhole()
	s.wantExactly(len(nodes), len(nodes), nodes...)
	for _, line := range s.loggedWith("notified ops@example.com") {
		if !strings.Contains(line, `"attempt":1,`) {
			t.Errorf("somebody was notified late: %s", line)
		}
	}
}

// mostDuplicates is how many connections the members may close as duplicates after one break. If their calls cross again and again, it
// is hundreds.
const mostDuplicates = 100

// A node that is almost a second away from the others, there and back, finds them again after each break. Their calls don't go on crossing.
func TestFarNodeComesBack(t *testing.T) {
	s, cables := newSlowStage(t)
	cables[three].SetDelay(belowTheLimit)
	duplicates := func() int { return s.countLogged("Duplicate Route") }
	for range 3 {
		losses, before := s.nodes[three].losses(), duplicates()
		s.faults(slices.Concat(cut(three, one), cut(three, two))...)
		rig.Until(t, three+" has lost both others", func() bool { return s.nodes[three].losses() >= losses+2 })
		s.heal()
		rig.Until(t, "results arrive, and no more calls cross", func() bool {
			had := duplicates()
			s.awaitResults(2, nodes...)
			return duplicates() == had
		})
		n := duplicates() - before
		t.Logf("%d connections were duplicates", n)
		if n > mostDuplicates {
			t.Fatalf("want at most %d", mostDuplicates)
		}
	}
	s.wantExactly(0, 0, nodes...)
}

// loggedWith returns the lines of all nodes' logs that contain all of these texts.
func (s *stage) loggedWith(texts ...string) (lines []string) {
	for _, name := range nodes {
		for line := range strings.Lines(s.nodes[name].logged()) {
			if !slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(line, text) }) {
				lines = append(lines, line)
			}
		}
	}
	return lines
}

func (s *stage) countLogged(texts ...string) int { return len(s.loggedWith(texts...)) }
