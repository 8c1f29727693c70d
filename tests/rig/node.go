package rig

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
)

// Patience limits every wait. It is long because machines are shared. Only a test that fails takes longer because of it.
const Patience = 3 * time.Minute

// Node is one `dmonitor run` with its own address and folders.
type Node struct {
	Command string   // another command of dmonitor than run, with its flags
	LogFile string   // if the test fails, the log goes there instead of into its output
	Starter []string // a command that prepares the process, and then becomes the program in its last arguments, as setpriv does
	t       testing.TB
	Name    string
	Addr    string // loopback address; ports are the usual ones
	dir     string
	env     []string
	binary  string // empty: dmonitor as it is in this tree
	space   *Space // its network; nil: that of the test
	lines   *Lines // to the other nodes, if it has a network
	cmd     *exec.Cmd
	done    chan struct{}
	mu      sync.Mutex
	log     bytes.Buffer
	kept    *os.File // see KeepLog
	exitErr error
}

// NewNodes returns n nodes that list each other. The first one has the given configuration files. The others have none of their
// own, because the cluster runs the checks of the merged configuration. All have the cluster key, see KeyFile.
func NewNodes(t testing.TB, n int, files map[string]string, env ...string) []*Node {
	t.Helper()
	var nodes []*Node
	var members []string
	base := freeLoopback(t, n)
	keyText, given := files[KeyFile]
	if !given {
		keyText = Key()
	}
	if keylessRun := !given && keyText == ""; keylessRun && n == 1 {
		env = append([]string{"DMONITOR_INSECURE=true"}, env...)
	}
	for i := range n {
		members = append(members, fmt.Sprintf("%s.%d:2929", base, i+1))
	}
	for i := range n {
		nd := &Node{t: t, Name: fmt.Sprintf("node-%d", i+1), Addr: fmt.Sprintf("%s.%d", base, i+1), dir: t.TempDir()}
		Write(t, filepath.Join(nd.Etc(), "nodes.txt"), strings.Join(members, "\n")+"\n")
		if i == 0 {
			for name, text := range files {
				if name == KeyFile {
					continue
				}
				Write(t, filepath.Join(nd.Etc(), name), text)
			}
		}
		nd.WriteKey(keyText)
		nd.env = append([]string{
			"DMONITOR_CONFIG=" + nd.Etc(), "DMONITOR_DATA=" + nd.Data(), "DMONITOR_NODE=" + nd.Name,
			"DMONITOR_LISTEN=" + nd.Addr + ":2929", "DMONITOR_CLIENT_LISTEN=" + nd.Addr + ":4222",
			"DMONITOR_HTTP_LISTEN=" + nd.Addr + ":8080", "DMONITOR_LOG_FORMAT=json",
			"DMONITOR_FLAPPING=0", // Hosts of tests go down more often than others.
		}, env...)
		nodes = append(nodes, nd)
		t.Cleanup(nd.cleanUp)
	}
	farIfAsked(t, nodes)
	return nodes
}

// NewRemote returns a remote prober that connects to members at these addresses with a credentials file. It has no address.
func NewRemote(t testing.TB, urls, creds string, env ...string) *Node {
	t.Helper()
	n := &Node{t: t, Command: "prober", Addr: "a remote prober", dir: t.TempDir()}
	n.env = append([]string{
		"DMONITOR_CONFIG=" + n.Etc(), "DMONITOR_DATA=" + n.Data(), "DMONITOR_BUS_URL=" + urls, "DMONITOR_BUS_CREDS=" + creds,
		"DMONITOR_HTTP_LISTEN=off", "DMONITOR_LOG_FORMAT=json",
	}, env...)
	t.Cleanup(n.cleanUp)
	return n
}

// freeLoopback returns a prefix of 127/8 whose first addresses have the ports 2929, 4222 and 8080 free, and reserves it.
// Without that, another test in this process or another one could choose the same prefix before the nodes listen.
func freeLoopback(t testing.TB, n int) string {
	t.Helper()
	for try := range 200 {
		base := fmt.Sprintf("127.%d.%d", 50+try, os.Getpid()%250)
		reserved, err := net.Listen("tcp", base+".254:2929")
		if err != nil {
			continue
		}
		free := true
		for i := range n {
			for _, port := range []string{"2929", "4222", "8080"} {
				l, err := net.Listen("tcp", fmt.Sprintf("%s.%d:%s", base, i+1, port))
				if err != nil {
					free = false
					continue
				}
				l.Close()
			}
		}
		if free {
			t.Cleanup(func() { reserved.Close() })
			return base
		}
		reserved.Close()
	}
	t.Fatal("no free loopback addresses in 127/8")
	return ""
}

// Set sets a variable of the node's environment, for its next start.
func (n *Node) Set(name, value string) { n.env = append(n.env, name+"="+value) }

// Use makes the node run another program as dmonitor, from its next start on; empty: the one from this tree.
func (n *Node) Use(binary string) { n.binary = binary }

func (n *Node) program() string {
	if n.binary != "" {
		return n.binary
	}
	return Binary(n.t)
}

// Write writes a file and the folders above it.
func Write(t testing.TB, path, text string) {
	t.Helper()
	if filepath.Base(path) == "cluster.yaml" && strings.Contains(text, "auto") && !strings.Contains(text, "acme_url: https://127.") {
		t.Fatal("a test with https: auto needs its own authority on loopback, in acme_url")
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
}

// Etc returns the node's configuration folder.
func (n *Node) Etc() string { return filepath.Join(n.dir, "etc") }

// Start runs the node.
func (n *Node) Start() {
	n.t.Helper()
	n.start(cmp.Or(n.Command, "run"))
}

func (n *Node) start(command string, env ...string) {
	n.t.Helper()
	// Its standard input ends when this process does, for whatever reason. So no node is left behind.
	args := slices.Concat(n.Starter, []string{n.program()}, strings.Fields(command), []string{"--until-eof"})
	n.cmd = exec.Command(args[0], args[1:]...)
	if _, err := n.cmd.StdinPipe(); err != nil {
		n.t.Fatal(err)
	}
	n.cmd.Env = slices.Concat(os.Environ(), n.env, env)
	n.cmd.Stderr = lockedWriter{n}
	n.cmd.Stdout = n.cmd.Stderr
	// If a process group has lost its shell, and one of its processes is stopped like a frozen node, the kernel hangs up on the
	// group (setpgid(2)). So each node has its own group, and depends only on this process.
	n.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	n.space.Inside(func() { must(n.t, n.cmd.Start()) })
	n.done = make(chan struct{})
	go func() {
		n.exitErr = n.cmd.Wait()
		close(n.done)
	}()
}

type lockedWriter struct{ n *Node }

func (w lockedWriter) Write(p []byte) (int, error) {
	w.n.mu.Lock()
	defer w.n.mu.Unlock()
	if w.n.kept != nil {
		_, _ = w.n.kept.Write(p) // A full disk must not stop the node.
	}
	return w.n.log.Write(p)
}

// KeepLog writes the log to a file while the node runs, whether the test fails or not. Call it before the node starts.
func (n *Node) KeepLog(path string) {
	n.t.Helper()
	file, err := os.Create(path)
	must(n.t, err)
	n.LogFile = path
	n.kept = file
}

// Log returns what the node has logged so far.
func (n *Node) Log() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.log.String()
}

// Pid returns the node's process id.
func (n *Node) Pid() int { return n.cmd.Process.Pid }

// Signal sends a signal to the node.
func (n *Node) Signal(s syscall.Signal) {
	n.t.Helper()
	if err := n.cmd.Process.Signal(s); err != nil && !errors.Is(err, os.ErrProcessDone) {
		n.t.Fatal(err)
	}
}

// Kill ends the node at once, without a goodbye.
func (n *Node) Kill() {
	n.t.Helper()
	n.Signal(syscall.SIGKILL)
	<-n.done
}

// Freeze suspends the node: it does nothing, and its connections stay open.
func (n *Node) Freeze() {
	n.t.Helper()
	n.Signal(syscall.SIGSTOP)
}

// Thaw continues a frozen node. To the node, no time seems to have passed.
func (n *Node) Thaw() {
	n.t.Helper()
	n.Signal(syscall.SIGCONT)
}

// Stop ends the node politely. The test fails unless the node ends in time and without an error.
func (n *Node) Stop() {
	n.t.Helper()
	n.Signal(syscall.SIGTERM)
	select {
	case <-n.done:
		if n.exitErr != nil {
			n.t.Errorf("%s ended with %v, its log:\n%s", n.Addr, n.exitErr, n.Log())
		}
	case <-time.After(Patience):
		n.t.Errorf("%s did not stop, its log:\n%s", n.Addr, n.Log())
		n.Kill()
	}
}

// Ended reports whether the node has ended by itself, and its exit code.
func (n *Node) Ended() (code int, ended bool) {
	select {
	case <-n.done:
		return n.cmd.ProcessState.ExitCode(), true
	default:
		return 0, false
	}
}

// Data returns the node's data folder.
func (n *Node) Data() string { return filepath.Join(n.dir, "var") }

func (n *Node) cleanUp() {
	if n.kept != nil {
		defer n.kept.Close()
	}
	if n.cmd == nil {
		return
	}
	state := ""
	select {
	case <-n.done:
		state = n.cmd.ProcessState.String()
	default:
		if n.t.Failed() {
			state = n.dying()
		}
		n.Kill()
	}
	if !n.t.Failed() {
		return
	}
	if n.LogFile == "" {
		n.t.Logf("%s was at the end: %s; its log:\n%s", n.Addr, state, n.Log())
		return
	}
	Write(n.t, n.LogFile, n.Log())
	n.t.Logf("%s was at the end: %s; its log is in %s", n.Addr, state, n.LogFile)
}

// dying makes a node write the stacks of all its goroutines to its log, which also ends it. It returns the state that the
// kernel has of its process.
func (n *Node) dying() string {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", n.cmd.Process.Pid))
	if err != nil {
		return err.Error()
	}
	_, state, _ := strings.Cut(string(status), "State:")
	state, _, _ = strings.Cut(state, "\n")
	n.Signal(syscall.SIGQUIT)
	select {
	case <-n.done:
	case <-time.After(10 * time.Second):
		state += ", and didn't answer"
	}
	return strings.TrimSpace(state)
}

// Run runs a command of dmonitor against this node.
func (n *Node) Run(args ...string) (stdout string, code int) {
	n.t.Helper()
	stdout, stderr, code := n.RunAll(args...)
	if stderr != "" {
		n.t.Logf("dmonitor %v printed: %s", args, stderr)
	}
	return stdout, code
}

// RunAll is Run, and also returns what the command says about errors.
func (n *Node) RunAll(args ...string) (stdout, stderr string, code int) {
	n.t.Helper()
	var out, errs bytes.Buffer
	code = n.RunTo(&out, &errs, args...)
	return out.String(), errs.String(), code
}

// RunTo is RunAll for a command whose output matters while it runs.
func (n *Node) RunTo(stdout, stderr io.Writer, args ...string) (code int) {
	n.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), Patience)
	defer cancel()
	cmd := exec.CommandContext(ctx, n.program(), args...)
	cmd.Env = append(os.Environ(), n.env...)
	cmd.Stdout, cmd.Stderr = stdout, stderr
	var exit *exec.ExitError
	n.space.Inside(func() { must(n.t, cmd.Start()) })
	if err := cmd.Wait(); err != nil && !errors.As(err, &exit) {
		n.t.Fatalf("dmonitor %v: %v", args, err)
	}
	return cmd.ProcessState.ExitCode()
}

// Until polls until cond holds. A condition that takes long, such as one that runs a command, is checked less often, because that
// takes processor time that the nodes need.
func Until(t testing.TB, what string, cond func() bool) {
	t.Helper()
	deadline := time.Now().Add(Patience)
	for {
		start := time.Now()
		if cond() {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("not seen within %v: %s", Patience, what)
		}
		time.Sleep(min(max(50*time.Millisecond, 4*time.Since(start)), time.Second))
	}
}
