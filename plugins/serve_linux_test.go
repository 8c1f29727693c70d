package plugins

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/internal/testrun"
	"github.com/dmonitor/dmonitor/plugins/frames"
)

// workerEnv makes try run every plugin in a worker.
const workerEnv = "DMONITOR_TEST_WORKER"

// TestAllInWorker runs the other tests once more, with all plugins in one worker: the results are the same.
func TestAllInWorker(t *testing.T) {
	testrun.Long(t, "runs the other tests again")
	t.Parallel()
	if os.Getenv(workerEnv) != "" {
		return
	}
	var limit time.Duration
	if deadline, ok := t.Deadline(); ok {
		limit = time.Until(deadline) * 3 / 4 // It must end first, to name the test that hangs.
	}
	cmd := exec.CommandContext(t.Context(), "/proc/self/exe",
		"-test.skip", "^(TestAllInWorker|TestPingForReal)$", "-test.timeout", limit.String(), "-test.parallel", flag.Lookup("test.parallel").Value.String())
	cmd.Env = append(os.Environ(), workerEnv+"=1")
	cmd.WaitDelay = testrun.Patience() // Its worker has the same output.
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

// testWorker is this binary as a worker.
type testWorker struct {
	requests *os.File
	mu       sync.Mutex
	last     uint32
	waiting  map[uint32]chan frames.Reply
}

func startTestWorker() *testWorker {
	in, requests, err := os.Pipe()
	if err != nil {
		panic(err)
	}
	replies, out, err := os.Pipe()
	if err != nil {
		panic(err)
	}
	cmd := exec.Command("/proc/self/exe")
	cmd.Args, cmd.Stdin, cmd.Stdout, cmd.Stderr = []string{frames.Program}, in, out, os.Stderr
	cmd.Env = []string{"PATH=" + os.Getenv("PATH")} // not workerEnv
	if err := cmd.Start(); err != nil {
		panic(err)
	}
	_, _ = in.Close(), out.Close()
	w := &testWorker{requests: requests, waiting: map[uint32]chan frames.Reply{}}
	go func() {
		err := frames.Read(replies, w.handle)
		panic("the worker has ended: " + cmd.String() + ": " + err.Error()) // it lives until this process ends
	}()
	return w
}

func (w *testWorker) handle(f frames.Frame) error {
	if f.Kind == frames.Hello {
		return nil
	}
	if f.Kind != frames.Result {
		panic("a frame of kind " + string(f.Kind))
	}
	reply, err := frames.ReadReply(f.Body)
	reply.Output = append([]byte(nil), reply.Output...)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.waiting[f.Run] <- reply
	delete(w.waiting, f.Run)
	return err
}

// run runs a plugin as Run does.
func (w *testWorker) run(t *testing.T, env map[string]string, name string, args []string) (int, string) {
	t.Helper()
	if !strings.HasPrefix(name, prefix) {
		name = prefix + name
	}
	if !Has(name) { // the worker refuses it
		return runHere(t, env, name, args)
	}
	call := frames.Call{Timeout: 10 * time.Minute, Argv: append([]string{filepath.Join("/plugins", name)}, args...)}
	for k, v := range env {
		call.Env = append(call.Env, k+"="+v)
	}
	done := make(chan frames.Reply, 1)
	w.mu.Lock()
	w.last++
	w.waiting[w.last] = done
	frame, err := frames.AppendCall(nil, w.last, call)
	if err == nil {
		_, err = w.requests.Write(frame)
	}
	w.mu.Unlock()
	if err != nil {
		t.Fatal(err)
	}
	r := receive(t, done)
	return r.Exit, string(r.Output)
}
