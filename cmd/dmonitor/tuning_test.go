package main

import (
	"testing"
	"time"
)

// TestGCPercent: a small heap may grow by minGarbage, a large one by gcPercent.
func TestGCPercent(t *testing.T) {
	t.Parallel()
	for live, want := range map[uint64]int{0: 400, 1 << 20: 400, 4 << 20: 100, 8 << 20: 50, 16 << 20: gcPercent, 1 << 30: gcPercent} {
		if got := gcPercentFor(live, false); got != want {
			t.Errorf("with %d bytes in use: %d %%, want %d", live, got, want)
		}
		if got := gcPercentFor(live, true); got != max(want, backlogPercent) {
			t.Errorf("with %d bytes in use and a backlog: %d %%", live, got)
		}
	}
}

// TestUsesOne: a calm node uses one processor until it is busy. One with a large configuration, or that starts programs, uses all.
func TestUsesOne(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		one   bool
		share float64
		live  uint64
		alone time.Duration
		want  bool
	}{
		{false, 0.1, 10 << 20, time.Minute, true},
		{false, 0.3, 10 << 20, time.Minute, false},
		{true, 0.3, 10 << 20, time.Minute, true},
		{true, 0.8, 10 << 20, time.Minute, false},
		{true, 0.1, 100 << 20, time.Minute, false},
		{true, 0.1, 10 << 20, time.Second, false},
	} {
		if got := usesOne(c.one, c.share, c.live, c.alone); got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}
