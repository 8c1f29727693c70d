package machine

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"os/user"
	"strings"
	"syscall"
	"time"

	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
	"github.com/dmonitor/dmonitor/services/prober/runner"
)

const (
	// runnerUnit is the unit that runs plugins as a separate user.
	runnerUnit = "dmonitor-runner@.service"
	// separatePlugins is the command that makes dmonitor.service use that unit.
	separatePlugins = "/usr/lib/dmonitor/separate-plugins"
	// startTimeout is the time limit for starting the other user's process.
	startTimeout = 30 * time.Second
)

// PluginUser returns the user who runs the plugins of this machine's service; nil: the service's own user does.
func PluginUser(units []string) *user.User {
	separate := false
	for _, line := range unitLines(units, "dmonitor.service") {
		separate = separate || strings.HasPrefix(line.text, "Environment="+proc.Prefix+"PLUGIN_SOCKET=/")
	}
	if !separate {
		return nil
	}
	name, _ := unitUser(units, runnerUnit)
	u, err := user.Lookup(name)
	if err != nil {
		return nil // There is no such user, so the service can't run plugins, and reports that.
	}
	return u
}

// SharesUser reports whether the package's service runs plugins as the user who can read the cluster key, although it could use a separate
// user.
func SharesUser(units []string) bool {
	_, err := os.Stat(separatePlugins)
	return err == nil && len(unitLines(units, "dmonitor.service")) > 0 && PluginUser(units) == nil
}

// NoteOnUser is the hint for people if SharesUser returns true.
const NoteOnUser = "on this machine plugins run as the user who can read the cluster key; to give them a user of their own: " +
	separatePlugins + " (see docs/operations/install.md)"

// AsUser calls do with a client that runs plugins as another user, in a process like the service's. It requires root.
func AsUser(ctx context.Context, u *user.User, o plugin.Options, stderr io.Writer, do func(*runner.Client) error) error {
	self, err := os.Executable()
	if err != nil {
		return fmt.Errorf("find my own binary: %w", err)
	}
	ours, theirs, err := socketPair()
	if err != nil {
		return err
	}
	cmd := exec.Command(self, "runner")
	cmd.Dir, cmd.Stdin, cmd.Stderr = "/", theirs, stderr
	cmd.Env = []string{} // It may contain secrets, and plugins could read them.
	cmd.SysProcAttr = credentialOf(u)
	err = cmd.Start()
	theirs.Close()
	if err != nil {
		ours.Close()
		return fmt.Errorf("start a process as user %s: %w", u.Username, err)
	}
	dials := make(chan net.Conn, 1)
	dials <- ours
	c := runner.NewClient(runner.Options{Plugin: o, Dial: func(context.Context) (net.Conn, error) {
		select {
		case conn := <-dials:
			return conn, nil
		default:
			return nil, errors.New("it has ended")
		}
	}})
	wait, stop := context.WithTimeout(ctx, startTimeout)
	defer stop()
	if err = c.Wait(wait); err == nil {
		err = do(c)
	} else {
		err = fmt.Errorf("run plugins as user %s: %w", u.Username, err)
	}
	return errors.Join(err, c.Close(), cmd.Wait())
}

// socketPair returns two connected sockets: one for this process, and one for another.
func socketPair() (net.Conn, *os.File, error) {
	pair, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
	if err != nil {
		return nil, nil, fmt.Errorf("make a pair of sockets: %w", err)
	}
	syscall.CloseOnExec(pair[0])
	syscall.CloseOnExec(pair[1])
	ours := os.NewFile(uintptr(pair[0]), "ours")
	defer ours.Close()
	conn, err := net.FileConn(ours)
	if err != nil {
		syscall.Close(pair[1])
		return nil, nil, fmt.Errorf("use a pair of sockets: %w", err)
	}
	return conn, os.NewFile(uintptr(pair[1]), "theirs"), nil
}
