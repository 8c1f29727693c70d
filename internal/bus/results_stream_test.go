package bus

import (
	"testing"
	"time"
)

// TestResultLooks: a calm member seldom asks for the leader of the results. After a member's restart it asks each time again.
func TestResultLooks(t *testing.T) {
	t.Parallel()
	now, links := time.Now(), map[string]uint64{"b": 1}
	var l resultLooks
	looks := func(ticks int) (n int) {
		for range ticks {
			if now = now.Add(resultsEvery); l.due(links, now) {
				l.last, n = now, n+1
			}
		}
		return n
	}
	const ticks = int(resultsCalmEvery / resultsEvery)
	if first, calm := looks(ticks), looks(2*ticks); first != ticks || calm != 2 {
		t.Errorf("%d looks at first and %d later, want %d and 2", first, calm, ticks)
	}
	links = map[string]uint64{"b": 2}
	if n := looks(ticks); n != ticks {
		t.Errorf("%d looks after a restart, want %d", n, ticks)
	}
}
