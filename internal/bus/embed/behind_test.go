package embed

import (
	"testing"
	"time"
)

// The leader looks every 5 s.
func TestBehind(t *testing.T) {
	for _, c := range []struct {
		name              string
		committed, stored []uint64
		want              string
	}{
		{"a far copy always lacks the latest entries", []uint64{10, 20, 30, 40, 50, 60}, []uint64{8, 18, 28, 38, 48, 58}, ""},
		{"a copy stands still for a moment", []uint64{10, 20, 30}, []uint64{8, 8, 8}, ""},
		{"a copy of a quiet log stands still", []uint64{9, 9, 9, 9, 9}, []uint64{8, 8, 8, 8, 8}, "OUTAGES"},
		{"a copy crawls", []uint64{10, 20, 30, 40, 50}, []uint64{1, 2, 3, 4, 5}, "OUTAGES"},
		{"a copy has caught up", []uint64{10, 20, 30, 40, 50, 60}, []uint64{1, 2, 3, 4, 5, 59}, ""},
	} {
		var l lags
		var got map[string]string
		var now time.Time
		for i, committed := range c.committed {
			now = now.Add(5 * time.Second)
			got = l.see(map[follower]lag{{"fra", "OUTAGES"}: {committed, committed - c.stored[i], now}})
		}
		if got["fra"] != c.want {
			t.Errorf("%s: %v, want %q", c.name, got, c.want)
		}
	}
}

func TestStalled(t *testing.T) {
	var l lags
	var now time.Time
	for i, last := range []uint64{0, 5, 9, 9, 9, 10} {
		now = now.Add(stalledAfter / 2)
		if got := l.stalled(map[string]uint64{"OUTAGES": last, "HISTORY": 0}, now); got != (i == 4) {
			t.Errorf("look %d: stalled: %v", i, got)
		}
	}
}
