package plugins

import (
	"context"
	"net"
	"net/netip"
	"os"
	"os/exec"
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

// The library reads these files once in a process, so the test needs a new one.
func TestFilesAreReadBeforeDescriptorsRunOut(t *testing.T) {
	t.Parallel()
	const child = "DMONITOR_TEST_NO_FILES"
	if os.Getenv(child) == "" {
		cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run", "^"+t.Name()+"$")
		cmd.Env = []string{child + "=1"}
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("%v\n%s", err, out)
		}
		return
	}
	allow := func(files uint64) {
		if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: files, Max: 256}); err != nil {
			t.Fatal(err)
		}
	}
	allow(256)
	p := newPreloader()
	p.prepare(10)
	allow(0)
	defer allow(256)
	if addrs := knownAddresses(t.Context(), "localhost"); len(addrs) == 0 || !haveRoots() {
		t.Errorf("localhost is %v; certificate authorities: %v", addrs, haveRoots())
	}
}
