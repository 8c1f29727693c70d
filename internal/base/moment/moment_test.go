package moment

import (
	"testing"
	"time"
)

func TestTheZeroTimeIsLongAgoOrNever(t *testing.T) {
	var zero time.Time
	one, two := time.Unix(1, 0), time.Unix(2, 0)
	for _, c := range []struct{ a, b, earlier, later, sooner time.Time }{
		{one, two, one, two, one},
		{zero, one, zero, one, one},
		{zero, zero, zero, zero, zero},
	} {
		for _, in := range [][2]time.Time{{c.a, c.b}, {c.b, c.a}} {
			earlier, later, sooner := Earlier(in[0], in[1]), Later(in[0], in[1]), Sooner(in[0], in[1])
			if !earlier.Equal(c.earlier) || !later.Equal(c.later) || !sooner.Equal(c.sooner) {
				t.Errorf("%v: Earlier is %v, Later %v, Sooner %v", in, earlier, later, sooner)
			}
		}
	}
}

func TestDoubled(t *testing.T) {
	for times, want := range map[int]time.Duration{-1: time.Second, 0: time.Second, 1: 2 * time.Second, 5: 32 * time.Second, 6: time.Minute, 1 << 30: time.Minute} {
		if got := Doubled(time.Second, times, time.Minute); got != want {
			t.Errorf("%d times: %s, want %s", times, got, want)
		}
	}
}
