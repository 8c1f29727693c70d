package embed

import (
	"context"
	"net"
	"testing"
	"time"
)

// A member that answers late gets one handshake, not one for each probe: it would conclude that this node has a cluster key.
func TestSlowMemberIsAskedForItsKeyOnce(t *testing.T) {
	t.Parallel()
	ln, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer ln.Close()
	keyChecks := newThrottle(time.Hour)
	for range 2 {
		ctx, stop := context.WithTimeout(t.Context(), probeWait)
		defer stop()
		if _, err := probePlain(ctx, ln.Addr().String(), probeWait-keyWait, keyChecks); err == nil || keyTrouble(err) != "" {
			t.Errorf("got %v, want a time-out", err)
		}
	}
	// Nobody has accepted the connections so far. This one comes last.
	last, err := dial(t.Context(), ln.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	last.Close()
	handshakes := 0
	for from := ""; from != last.LocalAddr().String(); {
		conn, err := ln.Accept()
		if err != nil {
			t.Fatal(err)
		}
		if _, err := conn.Read(make([]byte, 1)); err == nil {
			handshakes++
		}
		from = conn.RemoteAddr().String()
		conn.Close()
	}
	if handshakes > 1 {
		t.Errorf("%d handshakes, want one", handshakes)
	}
}
