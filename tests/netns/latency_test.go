//go:build netns

package netns

import (
	"context"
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
func newSlowStage(t *testing.T) (*stage, map[string]*slowCable) {
	t.Helper()
	cables := map[string]*slowCable{one: {}, two: {}, three: {}}
	return newStage(t, settings{interval: 3 * time.Second, timeout: 3 * time.Second, slow: cables}), cables
}

// Each node in turn is half a second away from all others, so an answer takes a second. One of them leads the log. There is no false
// outage, and people are notified once of a real one. No notification is lost on its way to a mailer, to come again 20 s later.
//
// A busy machine adds its own delay, and then a connection may break. That excuses a late notification and an event that a plain
// subscriber misses, but nothing else.
func TestLatency(t *testing.T) {
	s, cables := newSlowStage(t)
	s.shortenForCalls(cables)
	for n, far := range nodes {
		cable := cables[far]
		cable.set(atTheLimit)
		before := cable.moved.Load()
		s.awaitResults(3, nodes...)
		s.wantExactly(n, n, nodes...)
		s.host.Down()
		s.awaitOnSlowLine(n+1, n)
		s.up()
		s.awaitOnSlowLine(n+1, n+1)
		s.wantExactly(n+1, n+1, nodes...)
		if cable.moved.Load() == before {
			t.Error("nothing went through the slow cable: the test has shown nothing")
		}
		cable.set(0)
	}
	s.awaitWhole()
	s.wantExactly(len(nodes), len(nodes), nodes...)

	report := t.Errorf
	if s.broken() || s.countLogged("no heartbeat received", "stream NOTICES") > 0 {
		t.Log("a connection broke, or a mailer gave up waiting for the queue: notifications may be late")
		report = t.Logf
	}
	for _, line := range s.loggedWith("notified ops@example.com") {
		if !strings.Contains(line, `"attempt":1,`) {
			report("somebody was notified late: %s", line)
		}
	}
}

// mostDuplicates is how many connections the members may close as duplicates after one break. If their calls cross again and again, it
// is hundreds.
const mostDuplicates = 100

// A node that is almost a second away from the others, there and back, finds them again after each break. Their calls don't go on crossing.
func TestFarNodeComesBack(t *testing.T) {
	s, cables := newSlowStage(t)
	cables[three].set(belowTheLimit)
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

// shortenForCalls sets a cable below the limit whenever members have called each other in vain.
func (s *stage) shortenForCalls(cables map[string]*slowCable) {
	rig.Background(s.t, func(ctx context.Context) error {
		for known := 0; ; {
			select {
			case <-ctx.Done():
				return nil
			case <-time.After(time.Second):
			}
			failed := s.countLogged("Error trying to connect to route", "i/o timeout")
			for name, c := range cables {
				if failed > known && c.delay.CompareAndSwap(int64(atTheLimit), int64(belowTheLimit)) {
					s.t.Logf("a connection of %s broke: its delay is %v now", name, belowTheLimit)
				}
			}
			known = failed
		}
	})
}

// broken reports whether a connection between members, or that of a subscriber of events, was ever given up for its silence.
func (s *stage) broken() bool {
	return s.countLogged("rid:", "Stale Connection") > 0 ||
		slices.ContainsFunc(nodes, func(name string) bool { return s.nodes[name].outages.Gaps() > 0 })
}

// awaitOnSlowLine is awaitEvents at all nodes, unless a connection has broken. Then clients may miss the last event.
func (s *stage) awaitOnSlowLine(opened, closed int) {
	s.t.Helper()
	s.awaitEvents(opened, closed)
	rig.Until(s.t, "all clients have the event, or a connection has broken", func() bool {
		return s.broken() || !slices.ContainsFunc(nodes, func(name string) bool { return len(s.nodes[name].events()) < opened+closed })
	})
	s.awaitResults(1, nodes...)
	if s.broken() {
		s.missedAtMost(opened+closed-1, nodes)
	}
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
