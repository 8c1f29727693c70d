package child

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/sleep"
)

const (
	// KillTimeout is how long a killed program may take to end. Only one that is stuck in the kernel takes longer.
	KillTimeout = 2 * time.Second
	// busyRetries bounds the attempts to start a file that is open for writing (ETXTBSY): it was just copied
	// there, or another start's child holds it for an instant. The waits double from 5 ms: 155 ms in all.
	busyRetries = 5
)

// Started marks a program that was started, and all processes that it starts.
type Started struct{ mark uint64 }

var starts atomic.Uint64

// Starts returns how many programs this process has started.
func Starts() uint64 { return starts.Load() }

// Start calls start, which starts a program in a process group of its own. While the program's file is open for writing, it tries
// again for a short time.
func Start(ctx context.Context, start func() error) (s Started, err error) {
	starts.Add(1)
	err = retryBusy(ctx, func() (err error) {
		s.mark, err = family().start(func() error { return withoutLowPorts(start) })
		return err
	})
	return s, err
}

// End kills and reaps what the program has left behind, after it was reaped itself. group is its process id.
func (s Started) End(group int) {
	if family() == nil && adopts() {
		reapOrphans(group)
	}
	family().end(s.mark)
}

// retryBusy calls start again for a short time while the file is open for writing.
func retryBusy(ctx context.Context, start func() error) error {
	for i := range busyRetries {
		err := start()
		if !errors.Is(err, syscall.ETXTBSY) {
			return err
		}
		if !sleep.For(ctx, 5*time.Millisecond<<i) {
			return err
		}
	}
	return start()
}

// StartError explains why a file that exists and is executable could not be started.
func StartError(path string, err error) error {
	switch {
	case errors.Is(err, syscall.ENOENT):
		if name := interpreter(path); name != "" {
			return fmt.Errorf("could not start %s: its interpreter %q was not found", path, name)
		}
		return fmt.Errorf("could not start %s: it or the loader it needs was not found", path)
	case errors.Is(err, syscall.ENOEXEC):
		return fmt.Errorf("could not start %s: no program this machine can run (a script needs a first line such as #!/bin/sh)", path)
	case errors.Is(err, syscall.EACCES):
		return fmt.Errorf("could not start %s: not executable for this user, or its interpreter is not, or its file system is mounted noexec", path)
	default:
		return fmt.Errorf("could not start %s: %w", path, err)
	}
}

// interpreter returns the interpreter in the first line of a script: "/bin/sh" for "#!/bin/sh -e".
func interpreter(path string) string {
	f, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer f.Close()
	line, _ := bufio.NewReaderSize(f, 256).ReadSlice('\n') // 256 bytes: what Linux reads of it (BINPRM_BUF_SIZE)
	name, found := strings.CutPrefix(string(line), "#!")
	if !found {
		return ""
	}
	name, _, _ = strings.Cut(strings.Trim(name, " \t\n"), " ")
	return name
}

// KillGroup kills a program's process group, and the program itself, in case it has joined another group.
func KillGroup(pid int) error {
	return errors.Join(syscall.Kill(-pid, syscall.SIGKILL), syscall.Kill(pid, syscall.SIGKILL))
}
