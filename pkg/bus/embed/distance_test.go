package embed

import (
	"context"
	"net"
	"testing"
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
