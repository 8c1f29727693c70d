package embed

import (
	"fmt"
	"testing"
	"time"
)

func TestWhichCallsWait(t *testing.T) {
	t.Parallel()
	c, start := newCrossing(), time.Now()
	c.id = "M"
	for _, call := range []struct {
		what, caller string
		second       int
		want         time.Duration
	}{
		{"the first call", "A", 0, 0},
		{"the next connection of the pool", "A", 0, 0},
		{"a member with a greater id", "Z", 0, 0},
		{"calls that have crossed once", "A", 1, 0},
		{"calls that go on", "A", 2, giveWay},
		{"the other side of such calls", "Z", 2, 0},
		{"another member meanwhile", "B", 2, 0},
		{"calls that go on slowly", "A", 7, giveWay},
		{"a call after a pause", "A", 13, 0},
	} {
		if got := c.delay(call.caller, start.Add(time.Duration(call.second)*time.Second)); got != call.want {
			t.Errorf("%s: waits %v, want %v", call.what, got, call.want)
		}
	}
	for i := range 2 * mostCallers {
		c.delay(fmt.Sprint(i), start.Add(time.Minute))
	}
	if len(c.calls) != mostCallers {
		t.Errorf("%d callers are remembered, want %d", len(c.calls), mostCallers)
	}
}
