package rig

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"testing"
)

// Space is a separate machine as far as the network is concerned: a network namespace, and a mount namespace for its own
// /etc/resolv.conf. A process keeps it alive. That process only waits for the end of its standard input, which comes when
// this process ends, however it ends.
type Space struct {
	t      testing.TB
	name   string
	holder *exec.Cmd
	net    *os.File
}

// NewSpace returns a space that has only a loopback device. It needs root, ip and nsenter.
func NewSpace(t testing.TB, name string) *Space {
	t.Helper()
	s := &Space{t: t, name: name, holder: exec.Command("cat")}
	s.holder.SysProcAttr = ownNamespaces()
	stdin, err := s.holder.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := s.holder.Start(); err != nil {
		t.Fatalf("make a network namespace (that needs root, and most containers forbid it): %v", err)
	}
	if s.net, err = os.Open(fmt.Sprintf("/proc/%d/ns/net", s.holder.Process.Pid)); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		stdin.Close()
		s.net.Close()
		_ = s.holder.Wait()
	})
	s.Run("", "ip", "link", "set", "lo", "up")
	return s
}

// PID returns the id of a process in the space.
func (s *Space) PID() int { return s.holder.Process.Pid }

// Inside calls f with the network of the space: sockets, devices and processes that f creates belong to the space for good. f must
// create them itself, not in another goroutine. A nil space is the test's own network.
func (s *Space) Inside(f func()) {
	if s == nil {
		f()
		return
	}
	s.t.Helper()
	runtime.LockOSThread()
	home, err := os.Open("/proc/thread-self/ns/net")
	if err != nil {
		s.t.Fatal(err)
	}
	defer home.Close()
	if err := enterNetwork(s.net); err != nil {
		s.t.Fatalf("enter the network of %s: %v", s.name, err)
	}
	defer func() {
		if err := enterNetwork(home); err != nil {
			panic(fmt.Sprintf("a thread is lost in the network of %s: %v", s.name, err))
		}
		runtime.UnlockOSThread()
	}()
	f()
}

// Command returns a program that will run in the space, with the space's files.
func (s *Space) Command(args ...string) *exec.Cmd {
	proc := fmt.Sprintf("/proc/%d/ns/", s.holder.Process.Pid)
	return exec.Command("nsenter", append([]string{"--net=" + proc + "net", "--mount=" + proc + "mnt", "--"}, args...)...)
}

// Run runs a program in the space to its end. The program must succeed.
func (s *Space) Run(stdin string, args ...string) string {
	s.t.Helper()
	cmd := s.Command(args...)
	cmd.Stdin = strings.NewReader(stdin)
	var errs strings.Builder
	cmd.Stderr = &errs
	out, err := cmd.Output()
	if err != nil {
		s.t.Fatalf("in %s: %s: %v: %s\n%s", s.name, strings.Join(args, " "), err, errs.String(), stdin)
	}
	return string(out)
}

// Spawn starts a program that runs until the test ends. Its standard input ends when this process ends.
func (s *Space) Spawn(stderr io.Writer, env []string, args ...string) *exec.Cmd {
	s.t.Helper()
	cmd := s.Command(args...)
	cmd.Env = append(os.Environ(), env...)
	cmd.Stderr = stderr
	if _, err := cmd.StdinPipe(); err != nil {
		s.t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	return cmd
}
