package events

import (
	"testing"
	"time"
)

// A percentage is rounded down, but an exact one stays as it is.
func TestAvailable(t *testing.T) {
	const step = Millis(777_599 * time.Millisecond) // 10,000 are nearly 90 days
	for n := range Millis(10_001) {
		if got, ok := Available(n*step, (10_000-n)*step); got != float64(n)/100 || !ok {
			t.Fatalf("%v %%, %v; want %v", got, ok, float64(n)/100)
		}
	}
	if got, _ := Available(Millis(366*24*time.Hour), Millis(time.Millisecond)); got != 99.99 {
		t.Errorf("%v %% after a millisecond of downtime, want 99.99", got)
	}
}
