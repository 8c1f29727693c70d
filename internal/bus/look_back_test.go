package bus

import (
	"slices"
	"testing"
	"time"
)

func TestLookBack(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	const day = 24 * time.Hour
	// series returns the times of n messages, the last of which was stored some time ago.
	series := func(n int, apart, ago time.Duration) (times []time.Time) {
		for i := n - 1; i >= 0; i-- {
			times = append(times, now.Add(-ago-time.Duration(i)*apart))
		}
		return times
	}
	ago := func(d time.Duration) []time.Time { return series(1, 0, d) }
	year := series(2000, 4*time.Hour, 3*day)
	in1970 := slices.Repeat([]time.Time{time.Unix(60, 0)}, 1500)
	for name, c := range map[string]struct {
		before   []time.Time // what follows the year, up to where the search for yesterday has ended
		found    []time.Time
		first    int // counted from the end of the year
		mostSeen int
	}{
		"right clocks":                         {series(40, time.Hour, 25*time.Hour), ago(23 * time.Hour), 41, leastLookedAt},
		"nothing is young":                     {nil, nil, 0, leastLookedAt},
		"a storm, and then nothing":            {series(5000, time.Millisecond, 2*day), ago(time.Hour), 5001, mostLookedAt},
		"a clock that was a year ahead":        {nil, ago(-365 * day), 1, leastLookedAt},
		"one from a fast clock among old ones": {slices.Concat(ago(-365*day), ago(2*day)), ago(0), 3, 1 + leastLookedAt},
		"one message hides another":            {slices.Concat(ago(time.Hour), ago(2*day)), ago(time.Minute), 1, 2 + leastLookedAt},
		"the clock is still behind":            {slices.Concat(ago(time.Hour), ago(2*day)), nil, 1, 2 + leastLookedAt},
		"a storm while the clock is behind":    {slices.Concat(ago(time.Hour), series(900, time.Second, 2*day)), ago(0), 1, 901 + leastLookedAt},
		"it hides only itself":                 {ago(10 * day), ago(time.Minute), 1, 1 + leastLookedAt},
		"a long time in 1970":                  {slices.Concat(ago(time.Hour), in1970), ago(0), 1, 1501 + leastLookedAt},
		"1970, but before yesterday":           {slices.Concat(in1970[:1], ago(2*day)), ago(0), 3, leastLookedAt},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			log := slices.Concat(year, c.before)
			var found stored
			if c.found != nil {
				found = stored{seq: uint64(len(log) + 1), time: c.found[0]}
			}
			back := newLookBack(now.Add(-day), now, found)
			seen := 0
			for i, at := range slices.Backward(log) {
				seen++
				if !back.see(stored{seq: uint64(i + 1), time: at}) {
					break
				}
			}
			if first := max(int(back.first)-len(year), 0); first != c.first || seen > c.mostSeen {
				t.Errorf("it begins at %d after seeing %d; want %d, after %d at most", first, seen, c.first, c.mostSeen)
			}
		})
	}
}
