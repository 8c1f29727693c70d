package plugins

import (
	"context"
	"net"
	"net/netip"
	"syscall"
	"testing"
	"time"
)

func TestAShortageOfFilesIsNoFailure(t *testing.T) {
	t.Parallel()
	for errno, want := range map[syscall.Errno]int{syscall.EMFILE: exitUnknown, syscall.ENFILE: exitUnknown, syscall.EPERM: exitFail} {
		noSocket := &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) { return nil, errno }}
		for part, names := range map[string]resolver{"an address": addressBook{"two.example": "127.0.0.1 127.0.0.2"}, "a query": noSocket} {
			c := newCall(plugin{}, nil, names)
			c.budget = time.Minute
			_, _, _ = firstOf(t.Context(), c, "two.example", 9, func(_ context.Context, to netip.AddrPort) (bool, error) {
				if to.Addr().String() == "127.0.0.1" {
					return false, errno
				}
				return false, syscall.ECONNREFUSED
			})
			c.end()
			if o := c.unlessShort(fail("refused")); o.exit != want {
				t.Errorf("%v for %s: %s", errno, part, o)
			}
		}
	}
}
