package plugins

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"runtime"
	"syscall"
	"testing"

	"github.com/dmonitor/dmonitor/plugins/frames"
)

// Tests with the tag "system" run plugins in a network namespace of their own, where the test decides what ICMP is allowed
// and which routes exist. The test binary runs itself there; insideEnv has its instructions.
const insideEnv = "DMONITOR_TEST_INSIDE"

// inside describes the namespace in which a plugin runs, and its arguments.
type inside struct {
	Groups string            // net.ipv4.ping_group_range
	Raw    bool              // keep CAP_NET_RAW
	Args   []string          // plugin and arguments
	Env    map[string]string // of the plugin
	Second bool              // the namespace is set up: run the plugin
}

func TestMain(m *testing.M) {
	// On a machine without any certificate authority, the plugins judge no certificate.
	if err := os.Setenv("SSL_CERT_DIR", "testdata/authorities"); err != nil {
		panic(err)
	}
	if os.Args[0] == frames.Program {
		os.Exit(Worker())
	}
	if s := os.Getenv(insideEnv); s != "" {
		os.Exit(runInside(s))
	}
	// Most of these tests wait for a time-out, so one for each processor is too few. The command line still wins.
	if err := flag.Set("test.parallel", "16"); err != nil {
		panic(err)
	}
	if os.Getenv(workerEnv) != "" {
		runPlugin = startTestWorker().run
	}
	os.Exit(m.Run())
}

// runInside is this binary in the new namespace: it sets that up, runs itself once more so that the capability it
// gave up is gone, and then runs the plugin.
func runInside(s string) int {
	var in inside
	err := json.Unmarshal([]byte(s), &in)
	if err == nil && in.Second {
		return Run(context.Background(), in.Args[0], in.Args[1:], func(name string) string { return in.Env[name] }, os.Stdout)
	}
	if err == nil {
		err = setUp(in)
	}
	if err == nil {
		in.Second = true
		var b []byte
		if b, err = json.Marshal(in); err == nil {
			os.Setenv(insideEnv, string(b))
			err = syscall.Exec("/proc/self/exe", []string{os.Args[0]}, os.Environ())
		}
	}
	fmt.Fprintln(os.Stderr, err)
	return 1
}

func setUp(in inside) error {
	runtime.LockOSThread() // the capability is this thread's, and the exec must be as well
	if err := loopbackUp(); err != nil {
		return fmt.Errorf("bring loopback up: %w", err)
	}
	if in.Groups != "" {
		if err := os.WriteFile("/proc/sys/net/ipv4/ping_group_range", []byte(in.Groups), 0); err != nil {
			return err
		}
	}
	if !in.Raw {
		const prCapBSetDrop, capNetRaw = 24, 13 // linux/prctl.h, linux/capability.h
		if _, _, e := syscall.RawSyscall(syscall.SYS_PRCTL, prCapBSetDrop, capNetRaw, 0); e != 0 {
			return fmt.Errorf("give up CAP_NET_RAW: %w", e)
		}
	}
	return nil
}

// loopbackUp brings interface 1 up, and gives 198.51.100.0/24 a route there: a packet to it gets no answer, as nobody has
// that address. It speaks rtnetlink, as "ip link" and "ip route" do, so that these needn't be installed.
func loopbackUp() error {
	link := make([]byte, syscall.SizeofIfInfomsg)
	binary.NativeEndian.PutUint32(link[4:], 1) // ifi_index
	binary.NativeEndian.PutUint32(link[8:], syscall.IFF_UP)
	binary.NativeEndian.PutUint32(link[12:], syscall.IFF_UP) // ifi_change
	if err := netlink(syscall.RTM_NEWLINK, 0, link); err != nil {
		return err
	}
	route := []byte{syscall.AF_INET, 24, 0, 0, syscall.RT_TABLE_MAIN, syscall.RTPROT_BOOT, syscall.RT_SCOPE_LINK, syscall.RTN_UNICAST, 0, 0, 0, 0}
	route = append(route, attr(syscall.RTA_DST, []byte{198, 51, 100, 0})...)
	route = append(route, attr(syscall.RTA_OIF, binary.NativeEndian.AppendUint32(nil, 1))...)
	return netlink(syscall.RTM_NEWROUTE, syscall.NLM_F_CREATE, route)
}

func attr(typ uint16, value []byte) []byte {
	b := binary.NativeEndian.AppendUint16(nil, uint16(4+len(value)))
	b = binary.NativeEndian.AppendUint16(b, typ)
	return append(b, value...)
}

func netlink(typ uint16, flags uint16, body []byte) error {
	fd, err := syscall.Socket(syscall.AF_NETLINK, syscall.SOCK_RAW, syscall.NETLINK_ROUTE)
	if err != nil {
		return err
	}
	defer syscall.Close(fd)
	b := binary.NativeEndian.AppendUint32(nil, uint32(syscall.SizeofNlMsghdr+len(body)))
	b = binary.NativeEndian.AppendUint16(b, typ)
	b = binary.NativeEndian.AppendUint16(b, syscall.NLM_F_REQUEST|syscall.NLM_F_ACK|flags)
	b = append(b, make([]byte, 8)...) // sequence number and port: none needed
	if err := syscall.Sendto(fd, append(b, body...), 0, &syscall.SockaddrNetlink{Family: syscall.AF_NETLINK}); err != nil {
		return err
	}
	answer := make([]byte, 4096)
	n, _, err := syscall.Recvfrom(fd, answer, 0)
	if err != nil {
		return err
	}
	if n < syscall.SizeofNlMsghdr+4 {
		return fmt.Errorf("netlink answered %d bytes", n)
	}
	if e := int32(binary.NativeEndian.Uint32(answer[syscall.SizeofNlMsghdr:])); e != 0 {
		return syscall.Errno(-e)
	}
	return nil
}
