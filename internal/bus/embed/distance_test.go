package embed

import (
	"context"
	"net"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

// A host that refuses shows how far away it is. One that is off doesn't.
func TestDistanceCountsOnlyAnswers(t *testing.T) {
	t.Parallel()
	ln, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ln.Close()
	var d distance
	ctx := d.measure(t.Context())
	d.begin("tcp", "off")
	d.end("tcp", "off", context.DeadlineExceeded)
	if d.farthest() != 0 {
		t.Errorf("a host that is off is %v away", d.farthest())
	}
	if conn, err := dial(ctx, ln.Addr().String()); err == nil { // Another test has got the port.
		conn.Close()
	}
	if d.farthest() == 0 {
		t.Error("a refusal was not measured")
	}
}

// A neighbour whose first answer was slow is measured again, and its quicker answer counts.
func TestOneSlowAnswerIsNoDistance(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var d distance
		d.measure(t.Context())
		answer := func(addr string, trip time.Duration) {
			d.begin("tcp", addr)
			time.Sleep(trip)
			d.end("tcp", addr, nil)
		}
		answer("near", 20*time.Millisecond)
		answer("busy", time.Second)
		if again := d.seemFar(); !slices.Equal(again, []string{"busy"}) {
			t.Errorf("it would measure %q again", again)
		}
		answer("busy", time.Millisecond)
		if got := d.farthest(); got != 20*time.Millisecond {
			t.Errorf("the farthest node is %v away", got)
		}
	})
}
