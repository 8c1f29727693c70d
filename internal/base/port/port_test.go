package port

import (
	"errors"
	"net"
	"syscall"
	"testing"
)

func reserve(t *testing.T) string {
	t.Helper()
	addr, release, err := Reserve()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(release)
	return addr
}

func listen(t *testing.T, addr string) net.Listener {
	t.Helper()
	l, err := net.Listen("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// Without the reservation, Linux would choose about 30 of these ports again.
func TestNobodyElseGetsThePort(t *testing.T) {
	reserved := map[string]bool{}
	for range 100 {
		addr := reserve(t)
		reserved[addr] = true
		listen(t, addr).Close() // Its server has run, and was killed.
	}
	for range 2000 {
		l := listen(t, "127.0.0.1:0")
		l.Close()
		if reserved[l.Addr().String()] {
			t.Fatalf("another server got %s", l.Addr())
		}
	}
}

func TestServerCanRestart(t *testing.T) {
	addr := reserve(t)
	for range 2 {
		if _, err := net.Dial("tcp", addr); !errors.Is(err, syscall.ECONNREFUSED) {
			t.Fatalf("connect without a server: %v, want a refusal", err)
		}
		l := listen(t, addr)
		conn, err := net.Dial("tcp", addr)
		if err != nil {
			t.Fatal(err)
		}
		conn.Close()
		l.Close()
	}
}
