package plan

import (
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// TestWindowsOfJobs: a scheduler that sleeps until Wake gets every job once, less than a window after it was due.
func TestWindowsOfJobs(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		nodes := drawNodes(t)
		p := planOf(drawChecks(t, nodes), nodes)
		from := drawMoment(t, "from")
		c, now := NewCursor(from), from
		var got []events.Job
		for end := from.Add(2 * time.Second); now.Before(end); {
			jobs, _ := c.Take(p, now)
			for _, j := range jobs {
				if late := now.Sub(j.Due); late < 0 || late >= p.window {
					t.Fatalf("%s at %v, with windows of %v", j.ID, now, p.window)
				}
			}
			got = append(got, jobs...)
			next, ok := p.Wake(c.At())
			if ok && !next.After(now) {
				t.Fatalf("at %v it wakes up for %v", now, next)
			}
			now = next
			if latest := c.At().Add(Slack / 2); !ok || now.After(latest) {
				now = latest
			}
		}
		if diff := cmp.Diff(ids(p.Take(from, c.At())), ids(got)); diff != "" {
			t.Fatal(diff)
		}
	})
}

func TestALoneNodeHasLongerWindows(t *testing.T) {
	t.Parallel()
	for interval, want := range map[time.Duration]time.Duration{time.Minute: Grace / 2, 5 * time.Second: Grace / 5} {
		if got := planOf([]events.Definition{definition("h.example.com", "ssh", interval)}, []string{"paris"}).window; got != want {
			t.Errorf("with an interval of %v, windows have %v, want %v", interval, got, want)
		}
	}
}

func TestWindowLength(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		checks   int
		interval time.Duration
		want     time.Duration
	}{
		{0, time.Minute, 200 * time.Millisecond},
		{30, time.Minute, 200 * time.Millisecond},
		{2000, time.Minute, 200 * time.Millisecond},
		{4800, time.Minute, 200 * time.Millisecond}, // 80 a second
		{9600, time.Minute, 100 * time.Millisecond},
		{100_000, time.Minute, Grid},
		{1, time.Second, 40 * time.Millisecond}, // It must stay short compared with the interval.
		{1, 100 * time.Millisecond, Grid},
	} {
		var checks []events.Definition
		for i := range c.checks {
			checks = append(checks, definition(fmt.Sprintf("h%d.example.com", i), "ssh", c.interval))
		}
		if got := planOf(checks, []string{"tokyo", "paris"}).window; got != c.want {
			t.Errorf("%d checks every %v: windows of %v, want %v", c.checks, c.interval, got, c.want)
		}
	}
}
