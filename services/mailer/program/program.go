package program

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/internal/base/proxy"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/channels"
)

// Exit codes with a meaning of their own, from sysexits.h.
const (
	exitRefused = 65 // EX_DATAERR
	exitLater   = 75 // EX_TEMPFAIL
)

const (
	// DefaultTimeout is how long a program may take.
	DefaultTimeout = time.Minute
	// outputGrace is how long output may still arrive after the program has ended.
	outputGrace = 500 * time.Millisecond
	// maxOutput is how many bytes are stored of each output. The rest is read and discarded.
	maxOutput = 4 << 10
	// defaultPath is PATH where this process has none.
	defaultPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
)

// Options set up Programs.
type Options struct {
	Dirs    []string      // where programs are, in the order of the search; relative ones are made absolute
	Limits  child.Limits  // of each program
	Timeout time.Duration // of each program; 0: DefaultTimeout
}

// Programs runs the programs for notification channels. It is safe for concurrent use.
type Programs struct {
	dirs    []string
	limiter *child.Limiter
	timeout time.Duration
}

// New makes Programs.
func New(o Options) *Programs {
	p := &Programs{limiter: child.NewLimiter(o.Limits), timeout: o.Timeout}
	if p.timeout == 0 {
		p.timeout = DefaultTimeout
	}
	for _, dir := range o.Dirs {
		if abs, err := filepath.Abs(dir); err == nil { // Programs run in the root folder, where relative paths are wrong.
			dir = abs
		}
		p.dirs = append(p.dirs, dir)
	}
	return p
}

// Send runs a program once to send one notification. It returns the program's reference for the message.
func (p *Programs) Send(ctx context.Context, path string, s events.ChannelSettings, n events.Notification) (reference string, f *channels.Failure) {
	name := filepath.Base(path)
	input, err := json.Marshal(n)
	if err != nil {
		return "", failed(channels.Refused, "%s: the notification has no form in JSON: %v", name, err)
	}
	env, err := environment(s, n)
	if err != nil {
		return "", failed(channels.Misconfigured, "%v; correct alert.d/%s", err, n.Recipient)
	}
	limit, cancel := context.WithTimeout(ctx, p.timeout)
	defer cancel()
	hide := func(said string) string { return channels.Hide(channels.Settings(s), proxy.Hide(said)) }
	ended := make(chan result, 1)
	go func() { ended <- p.run(limit, path, env, append(input, '\n')) }()
	select {
	case r := <-ended:
		return r.judge(name, p.timeout, hide)
	case <-limit.Done():
	}
	select { // It is being killed.
	case r := <-ended:
		return r.judge(name, p.timeout, hide)
	case <-time.After(2 * child.KillTimeout):
		return "", failed(channels.Temporary, "%s did not end within %v, and can't be killed", name, p.timeout)
	}
}

// result is how a program ended.
type result struct {
	startErr error
	state    *os.ProcessState
	killed   error // why it was killed; nil: it ended by itself
	out      head
	err      tail
}

// run starts a program, and returns when it and all that it has started are gone.
func (p *Programs) run(ctx context.Context, path string, env []string, input []byte) (r result) {
	runtime.LockOSThread() // See child.Attributes.
	defer runtime.UnlockOSThread()
	outputs, err := child.NewOutputs(&r.out, &r.err)
	if err != nil {
		r.startErr = child.StartError(path, err)
		return r
	}
	var cmd *exec.Cmd
	started, err := child.Start(ctx, func() error {
		cmd = exec.CommandContext(ctx, path)
		cmd.Env, cmd.Dir, cmd.SysProcAttr, cmd.WaitDelay = env, "/", child.Attributes(), outputGrace
		cmd.Stdin, cmd.Stdout, cmd.Stderr = bytes.NewReader(input), outputs.Stdout, outputs.Stderr
		cmd.Cancel = func() error {
			r.killed = ctx.Err()
			return child.KillGroup(cmd.Process.Pid)
		}
		return cmd.Start()
	})
	if err != nil {
		outputs.Finish(0)
		r.startErr = child.StartError(path, err)
		return r
	}
	p.limiter.Apply(cmd.Process.Pid)
	_ = cmd.Wait() // The state has the result. A program need not read its input, and may leave others that hold its output.
	outputs.Finish(outputGrace)
	_ = child.KillGroup(cmd.Process.Pid)
	started.End(cmd.Process.Pid)
	r.state = cmd.ProcessState
	return r
}

// judge returns what the end of a program means.
func (r *result) judge(name string, timeout time.Duration, hide func(string) string) (reference string, f *channels.Failure) {
	if r.startErr != nil {
		return "", failed(channels.Misconfigured, "%v", r.startErr)
	}
	said := ""
	if last := hide(r.err.lastLine()); last != "" {
		said = ": " + last
	}
	switch code := r.state.ExitCode(); { // -1 after a signal
	case code == 0:
		return r.out.firstLine(), nil
	case code == exitLater:
		return "", failed(channels.Temporary, "%s asks to try again later%s", name, said)
	case code == exitRefused:
		return "", failed(channels.Refused, "%s refuses the notification%s", name, said)
	case code > 0:
		return "", failed(channels.Misconfigured, "%s failed with exit code %d%s", name, code, said)
	case errors.Is(r.killed, context.DeadlineExceeded):
		return "", failed(channels.Temporary, "%s did not end within %v%s", name, timeout, said)
	case r.killed != nil:
		return "", failed(channels.Temporary, "%s was stopped, because the mailer stops", name)
	default:
		return "", failed(channels.Misconfigured, "%s ended unexpectedly: %v%s", name, r.state, said)
	}
}

func failed(fault channels.Fault, format string, args ...any) *channels.Failure {
	return &channels.Failure{Fault: fault, Text: events.CleanText(fmt.Sprintf(format, args...), events.MaxReason)}
}

// environment returns all variables of a program.
func environment(s events.ChannelSettings, n events.Notification) ([]string, error) {
	path := os.Getenv("PATH")
	if path == "" {
		path = defaultPath
	}
	env := []string{
		"PATH=" + path, "LANG=C.UTF-8",
		"DMONITOR_HOST=" + n.Host, "DMONITOR_TEST=" + n.Test, "DMONITOR_STATE=" + n.State,
		"DMONITOR_RECIPIENT=" + n.Recipient, "DMONITOR_URL=" + s.URL,
	}
	env = slices.Concat(env, child.Authorities(), proxy.VariablesFor(s.URL))
	for key, value := range s.Values {
		env = append(env, "DMONITOR_SETTING_"+variable(key)+"="+value)
	}
	slices.Sort(env)
	if slices.ContainsFunc(env, func(v string) bool { return strings.ContainsRune(v, 0) }) {
		return nil, errors.New("the url or a setting contains a zero byte, which a program can't get")
	}
	return env, nil
}

// variable returns the name of a setting as a part of a variable's name: api-key is API_KEY.
func variable(key string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case 'a' <= r && r <= 'z':
			return r - 'a' + 'A'
		case 'A' <= r && r <= 'Z', '0' <= r && r <= '9':
			return r
		default:
			return '_'
		}
	}, key)
}
