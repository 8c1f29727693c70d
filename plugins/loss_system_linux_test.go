//go:build system

package plugins

import (
	"io"
	"net"
	"strings"
	"testing"

	"golang.org/x/sys/unix"
)

// dropsData makes a server's socket drop each packet that arrives from now on.
func dropsData(t *testing.T, c net.Conn) {
	withSocket(c, func(fd int) {
		drop := unix.SockFprog{Len: 1, Filter: &unix.SockFilter{Code: unix.BPF_RET | unix.BPF_K}}
		if err := unix.SetsockoptSockFprog(fd, unix.SOL_SOCKET, unix.SO_ATTACH_FILTER, &drop); err != nil {
			t.Error(err)
		}
	})
}

func TestTheKernelTellsLossFromSilence(t *testing.T) {
	t.Parallel()
	over := t.Context().Done()
	deaf := serve(t, func(c net.Conn) {
		dropsData(t, c)
		_, _ = io.WriteString(c, "220 mail ESMTP\r\n")
		<-over
	})
	full := serve(t, func(c net.Conn) {
		_ = c.(*net.TCPConn).SetReadBuffer(1)
		<-over
	})
	for _, c := range []struct {
		rule, line, want string
		lost             bool
	}{
		{"the request doesn't arrive", "smtp 127.0.0.1 -p " + deaf, "stalled", true},
		{"the server says nothing", "http 127.0.0.1 -p " + serve(t, silent), "timeout", false},
		{"the server reads nothing", "tcp 127.0.0.1 -e hello -s " + strings.Repeat("x", 1<<20) + " -p " + full, "timeout", false},
	} {
		t.Run(c.rule, func(t *testing.T) {
			t.Parallel()
			if p := expectEvidence(t, addressBook{}, c.line+" -t 2", "fail 127.0.0.1 answer "+c.want); p.Lost != c.lost {
				t.Errorf("%+v", p)
			}
		})
	}
}
