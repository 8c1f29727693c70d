package wallclock

import (
	"testing"
	"time"
)

func TestMoved(t *testing.T) {
	now := time.Now()
	for _, d := range []time.Duration{0, time.Hour, -56 * 365 * 24 * time.Hour} {
		moved := Moved(now, d)
		if wall, monotonic := moved.Round(0).Sub(now), moved.Sub(now); wall != d || monotonic != 0 {
			t.Errorf("by %v: the wall clock has moved by %v, and the monotonic one by %v", d, wall, monotonic)
		}
		if got := Moved(now.Round(0), d).Sub(now); got != d {
			t.Errorf("by %v without a monotonic reading: got %v", d, got)
		}
	}
}

// Here the wall reading stands where the monotonic one is expected. Within one second, Add moves it by just as much.
func TestMovedWithAnotherLayout(t *testing.T) {
	now := time.Now()
	now = now.Add(-time.Duration(now.Nanosecond()))
	for _, d := range []time.Duration{time.Millisecond, time.Hour} {
		if got, want := movedWith(0, now, d), now.Add(d); got.String() != want.String() {
			t.Errorf("by %v: got %v, want %v", d, got, want)
		}
	}
}
