package prober

import (
	"fmt"
	"testing"
	"time"
)

var noon = time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)

// An id counts for idLifetime and no longer, even if no other one arrives. Otherwise a scheduler whose clock was a quarter of
// an hour ahead would have used up the ids of that time.
func TestAnIDIsTakenAgainLater(t *testing.T) {
	for _, later := range []time.Duration{1, idLifetime / 2, idLifetime, 3 * idLifetime} {
		m := newRecentIDs()
		m.add("j", noon)
		if !m.has("j", noon.Add(idLifetime)) || m.has("j", noon.Add(idLifetime+later)) {
			t.Errorf("it must count until idLifetime, and not %v later", later)
		}
	}
}

func TestMemoryForgets(t *testing.T) {
	m := newRecentIDs()
	m.add("old", noon)
	m.add("newer", noon.Add(idLifetime))
	m.add("new", noon.Add(2*idLifetime))
	if now := noon.Add(2 * idLifetime); m.has("old", now) || !m.has("newer", now) || !m.has("new", now) {
		t.Error("it must remember an id for idLifetime, and no longer")
	}
	now := noon.Add(3*idLifetime + 2)
	for i := range 3 * maxRecentIDs {
		m.add(fmt.Sprint("flood", i), now)
	}
	if n := len(m.new) + len(m.old); n > 2*maxRecentIDs {
		t.Errorf("it holds %d ids", n)
	}
	if m.has("flood0", now) || !m.has(fmt.Sprint("flood", 2*maxRecentIDs), now) {
		t.Error("it must forget the oldest first")
	}
}
