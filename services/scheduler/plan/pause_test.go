package plan

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A caller that waits for Pause gets each missing job at the moment at which it becomes missing, and none before.
func TestPauseEndsWhenAJobIsMissing(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	o := NewOwn("fra", now)
	check := events.Definition{
		Host: "www.example.com", Test: "ssh", Plugin: "ssh", Timeout: events.Millis(time.Second),
		Interval: events.Millis(10 * time.Second), Agree: 1,
	}
	o.Use(planOf([]events.Definition{check}, []string{"fra"}), now, now)
	found := 0
	for end := now.Add(time.Minute); now.Before(end); {
		pause := max(time.Millisecond, min(o.Pause(now, now), time.Second))
		if missing := o.Missing(now.Add(pause-time.Millisecond), now.Add(pause-time.Millisecond)); len(missing) > 0 {
			t.Fatalf("missing before the end of the pause: %v", missing)
		}
		now = now.Add(pause)
		for _, j := range o.Missing(now, now) {
			found++
			if late := now.Sub(j.Due); late != Grace {
				t.Errorf("found %v after it was due, want %v", late, Grace)
			}
		}
	}
	if found < 5 {
		t.Errorf("%d missing jobs in a minute, want 5 or 6", found)
	}
}
