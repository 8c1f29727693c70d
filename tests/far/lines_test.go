//go:build far

package far

import (
	"net"
	"slices"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// The other tests show nothing unless the lines delay, lose and count, and TCP uses cubic at both ends.
func TestLines(t *testing.T) {
	nodes := rig.NewNodes(t, 3, nil)
	lines := rig.NewLines(t, nodes)
	for i, want := range []time.Duration{90 * time.Millisecond, 170 * time.Millisecond, 250 * time.Millisecond} {
		from := nodes[i]
		to := nodes[(i+1)%3]
		var l net.Listener
		var err error
		to.Inside(func() { l, err = net.Listen("tcp", to.Addr+":0") })
		must(t, err)
		defer l.Close()

		lines.Apart(0)
		before := lines.Sent()
		if got := roundTrip(t, from, l); got < want || got > want*5/4 {
			t.Errorf("from %s to %s and back in %v, want %v", from.Name, to.Name, got, want)
		}
		if lines.Sent() == before {
			t.Error("no bytes were counted")
		}
		lines.Near()
		if got := roundTrip(t, from, l); got > want/4 {
			t.Errorf("near, from %s to %s and back in %v", from.Name, to.Name, got)
		}
		lines.Apart(100)
		from.Inside(func() { _, err = net.DialTimeout("tcp", l.Addr().String(), 2*want) })
		if err == nil {
			t.Errorf("%s reaches %s although all packets are lost", from.Name, to.Name)
		}
	}
}

// roundTrip returns the shortest time in which a node connects.
func roundTrip(t *testing.T, from *rig.Node, l net.Listener) time.Duration {
	t.Helper()
	var took []time.Duration
	for range 3 {
		from.Inside(func() {
			began := time.Now()
			out, err := net.DialTimeout("tcp", l.Addr().String(), rig.Patience)
			must(t, err)
			defer out.Close()
			took = append(took, time.Since(began))
			in, err := l.Accept()
			must(t, err)
			defer in.Close()
			wantCubic(t, out)
			wantCubic(t, in)
		})
	}
	return slices.Min(took)
}

func wantCubic(t *testing.T, c net.Conn) {
	t.Helper()
	raw, err := c.(*net.TCPConn).SyscallConn()
	must(t, err)
	must(t, raw.Control(func(fd uintptr) {
		if got, err := unix.GetsockoptString(int(fd), unix.IPPROTO_TCP, unix.TCP_CONGESTION); got != "cubic" {
			t.Errorf("%s uses %q, want cubic: %v", c.LocalAddr(), got, err)
		}
	}))
}
