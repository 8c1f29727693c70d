package embed

import (
	"testing"
	"time"
)

// TestKeepsRetrying: a member with a key tries every second; an occasional probe doesn't count as one.
func TestKeepsRetrying(t *testing.T) {
	t.Parallel()
	t0 := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		every time.Duration
		want  bool
	}{"a member": {time.Second, true}, "probes": {4 * time.Second, false}} {
		a, got := newAttempts(), false
		for i := range 10 {
			got = a.keepsRetrying("10.0.0.1", t0.Add(time.Duration(i)*c.every)) || got
		}
		if got != c.want {
			t.Errorf("%s: keeps retrying: %v, want %v", name, got, c.want)
		}
	}
}
