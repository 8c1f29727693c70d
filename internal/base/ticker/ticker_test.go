package ticker

import (
	"testing"
	"testing/synctest"
	"time"
)

// TestTicker: the first tick comes soon, also for somebody who is a moment late for it. The later ones come at the moments that
// all tickers share.
func TestTicker(t *testing.T) {
	t.Parallel()
	const every, late = time.Second, 20 * time.Millisecond
	for phase := range 25 {
		synctest.Test(t, func(t *testing.T) {
			time.Sleep(time.Duration(phase) * every / 25)
			began := time.Now()
			tick := New(every)
			defer tick.Stop()
			var got []time.Time
			for len(got) < 4 && time.Since(began) < 6*every {
				time.Sleep(late)
				select {
				case <-tick.C:
					got = append(got, time.Now())
				default:
				}
			}
			if len(got) < 4 || got[0].Sub(began) > every*11/10+late {
				t.Fatalf("started at %v, ticks at %v", began, got)
			}
			for _, at := range got[1:] {
				if at.Sub(at.Truncate(every)) > late {
					t.Errorf("started at %v, ticks at %v: want whole seconds after the first", began, got)
				}
			}
		})
	}
}

func TestUntil(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		for range 10 {
			wait := Until(3 * time.Second)
			if wait <= 0 || wait > 3*time.Second {
				t.Fatalf("%v until the next moment", wait)
			}
			time.Sleep(wait)
			if now := time.Now(); now.UnixNano()%int64(3*time.Second) != 0 {
				t.Errorf("woke up at %v", now)
			}
			time.Sleep(700 * time.Millisecond)
		}
	})
}
