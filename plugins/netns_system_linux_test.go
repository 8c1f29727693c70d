//go:build system

package plugins

import (
	"encoding/json"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
)

func TestPingForReal(t *testing.T) {
	t.Parallel()
	const none, root = "1 0", "0 0" // group ranges: nobody, and group 0 as whom the plugin runs
	cases := []struct {
		rule string
		in   inside
		exit int
		want string
	}{
		{"without privileges, IPv4", inside{Groups: root, Args: []string{"ping", "127.0.0.1"}}, exitOK, "5 of 5 replies from 127.0.0.1 in "},
		{"without privileges, IPv6", inside{Groups: root, Args: []string{"ping", "::1"}}, exitOK, "5 of 5 replies from ::1 in "},
		{"on a raw socket, IPv4", inside{Groups: none, Raw: true, Args: []string{"ping", "127.0.0.1"}}, exitOK, "5 of 5 replies from 127.0.0.1 in "},
		{"on a raw socket, IPv6", inside{Groups: none, Raw: true, Args: []string{"ping", "::1", "-p", "3"}}, exitOK, "3 of 3 replies from ::1 in "},
		{"neither allowed: how to allow it", inside{Groups: none, Args: []string{"ping", "127.0.0.1"}}, exitUnknown, "net.ipv4.ping_group_range"},
		{"no route: the node's own fault", inside{Groups: root, Args: []string{"ping", "192.0.2.1"}}, exitUnknown, "no way from here to 192.0.2.1: network is unreachable"},
		{"no route for TCP either", inside{Args: []string{"tcp", "192.0.2.1", "-p", "22"}}, exitUnknown, "no way from here to 192.0.2.1: network is unreachable"},
		{"no route for HTTP either", inside{Args: []string{"http", "2001:db8::1"}}, exitUnknown, "no way from here to 2001:db8::1: network is unreachable"},
		{"no route for DNS either", inside{Args: []string{"dns", "192.0.2.1"}}, exitUnknown, "no way from here to 192.0.2.1: network is unreachable"},
		{"no route for NTP either", inside{Args: []string{"ntp", "2001:db8::1"}}, exitUnknown, "no way from here to 2001:db8::1: network is unreachable"},
		{"no route to a certificate either", inside{Args: []string{"cert", "192.0.2.1"}}, exitUnknown, "no way from here to 192.0.2.1: network is unreachable"},
		{"nobody answers DNS", inside{Args: []string{"dns", "198.51.100.1", "-t", "0.5"}}, exitFail, "no answer from port 53 within 500 ms"},
		{"no time server", inside{Args: []string{"ntp", "198.51.100.1", "-t", "0.5"}}, exitFail, "no answer from port 123 within 500 ms"},
		{"nobody shows a certificate", inside{Args: []string{"cert", "198.51.100.1", "-t", "0.5"}}, exitFail, "connect to 198.51.100.1 port 443: no answer within 500 ms"},
		{"nobody answers ping", inside{Groups: root, Args: []string{"ping", "198.51.100.1", "-W", "0.2"}}, exitFail, "no reply from 198.51.100.1 to 5 packets within"},
		{"nobody answers raw ping", inside{Groups: none, Raw: true, Args: []string{"ping", "198.51.100.1", "-W", "0.2"}}, exitFail, "no reply from 198.51.100.1 to 5 packets within"},
		{"a filtered port is closed", inside{Args: []string{"tcp", "198.51.100.1", "-p", "22", "--closed", "-t", "0.5"}}, exitOK, "is closed: no answer within 500 ms"},
		{"one without a route is not", inside{Args: []string{"tcp", "192.0.2.1", "-p", "22", "--closed"}}, exitUnknown, "no way from here to 192.0.2.1"},
		{"each address by ping", inside{Groups: root, Args: []string{"ping", "localhost", "-4", "--each-address"}}, exitOK, "\n127.0.0.1: OK 5 of 5 replies"},
		{"nobody answers TCP", inside{Args: []string{"tcp", "198.51.100.1", "-p", "22", "-t", "0.5"}}, exitFail, "connect to 198.51.100.1 port 22: no answer within 500 ms"},
	}
	for _, c := range cases {
		t.Run(c.rule, func(t *testing.T) {
			t.Parallel()
			exit, out := runElsewhere(t, c.in)
			checkForm(t, exit, out)
			expect(t, exit, out, c.exit, c.want)
		})
	}
}

// runElsewhere starts this test binary in a new network namespace.
func runElsewhere(t *testing.T, in inside) (exit int, out string) {
	t.Helper()
	asked, err := json.Marshal(in)
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "/proc/self/exe")
	cmd.Env = append(os.Environ(), insideEnv+"="+string(asked))
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
	if os.Geteuid() != 0 {
		cmd.SysProcAttr.Cloneflags |= syscall.CLONE_NEWUSER
		cmd.SysProcAttr.UidMappings = []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}}
		cmd.SysProcAttr.GidMappings = []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}}
	}
	var said strings.Builder
	cmd.Stderr = &said
	b, err := cmd.Output()
	if cmd.ProcessState == nil {
		t.Fatalf("this test needs a network namespace, as root or with user namespaces allowed: %v", err)
	}
	if said.Len() > 0 {
		t.Fatalf("inside the network namespace: %s", said.String())
	}
	return cmd.ProcessState.ExitCode(), string(b)
}
