package bus

import (
	"bytes"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"
)

// An election causes no warning. Anything that lasts longer does, and then less and less often.
func TestLeaseTroubleIsToldWhenItPersists(t *testing.T) {
	var out bytes.Buffer
	l := &lease{b: &Bus{log: zerolog.New(&out).Level(zerolog.InfoLevel)}, name: "mailer"}
	start, err := time.Now(), errors.New("no leader")
	for s := range 15 {
		l.warn(err, start.Add(time.Duration(s)*time.Second))
	}
	if out.Len() > 0 {
		t.Errorf("logged an election:\n%s", &out)
	}
	warnings := func() int { return strings.Count(out.String(), `"level":"warn","error":"no leader"`) }
	for s := 15; s < 60*60; s++ {
		l.warn(err, start.Add(time.Duration(s)*time.Second))
		if n, want := warnings(), map[int]int{15: 1, 44: 1, 45: 2, 104: 2, 105: 3}[s]; want > 0 && n != want {
			t.Errorf("logged %d times in %d s, want %d:\n%s", n, s, want, &out)
		}
	}
	if n := warnings(); n < 9 || n > 11 {
		t.Errorf("logged %d times in an hour, want some 10", n)
	}
	l.trouble = episode{}
	l.warn(err, start.Add(time.Hour))
	if n := warnings(); n > 11 {
		t.Error("logged the next trouble at once")
	}
}

// TestLeaseLastsLongerOnSlowLines: a lease allows for slow writes at once, and becomes shorter step by step.
func TestLeaseLastsLongerOnSlowLines(t *testing.T) {
	l := &lease{least: 3 * time.Second, life: 3 * time.Second}
	for i, c := range []struct{ took, want time.Duration }{
		{400 * time.Millisecond, 3 * time.Second},
		{time.Second, 6 * time.Second},
		{2 * time.Second, 9 * time.Second},
		{time.Millisecond, 8 * time.Second},
		{time.Second, 7 * time.Second},
		{time.Second, 6 * time.Second},
		{time.Millisecond, 5 * time.Second},
		{time.Millisecond, 4 * time.Second},
		{time.Millisecond, 3 * time.Second},
		{time.Millisecond, 3 * time.Second},
	} {
		if l.adapt(c.took); l.life != c.want {
			t.Errorf("write %d took %v: the next one is valid for %v, want %v", i, c.took, l.life, c.want)
		}
	}
}

func TestAQuietLeaseIsStoredAgainAfterTheClockWasSetForward(t *testing.T) {
	t.Parallel()
	q := quiet{stored: readClocks()}
	afterASecond := func(wall time.Duration) clockReading {
		return clockReading{q.stored.wall.Add(wall), q.stored.up + time.Second}
	}
	if !q.lasts(afterASecond(time.Second)) || q.lasts(afterASecond(quietLife)) {
		t.Error("the lease must last while the clock runs, and not after a step")
	}
}
