package main

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"

	"github.com/coreos/go-systemd/v22/daemon"

	"github.com/dmonitor/dmonitor/internal/base/child"
	"github.com/dmonitor/dmonitor/internal/proc"
	"github.com/dmonitor/dmonitor/services/prober/plugin"
	"github.com/dmonitor/dmonitor/services/prober/runner"
)

type runnerCmd struct{}

// Help is shown under the command's flags.
func (runnerCmd) Help() string {
	return "systemd starts it when a node or a remote prober connects to dmonitor-runner.socket, with the connection as standard\n" +
		"input. It gets all its settings from there."
}

// Run runs plugins for the process at the other end of standard input, until that process closes the connection.
func (runnerCmd) Run(a *app) error {
	conn, err := connection(os.Stdin)
	if err != nil {
		return hintError{
			fmt.Errorf("%w: standard input is no connection: %w", proc.ErrUsage, err),
			"systemd starts this command (dmonitor-runner.socket); to run a plugin: dmonitor plugin",
		}
	}
	if err := runner.CheckPeer(conn); err != nil {
		return errors.Join(err, conn.Close())
	}
	dir, err := os.MkdirTemp("", "dmonitor-runner-")
	if err != nil {
		return errors.Join(fmt.Errorf("create a folder for the shipped plugins: %w", err), conn.Close())
	}
	defer os.RemoveAll(dir)
	s := runner.Server{Prepare: func(o *plugin.Options) error { return replaceShipped(o, dir) }, Alive: func() { notify(daemon.SdNotifyWatchdog) }}
	notify(daemon.SdNotifyReady)
	return s.Serve(a.ctx, conn)
}

func connection(f *os.File) (*net.UnixConn, error) {
	conn, err := net.FileConn(f)
	if err != nil {
		return nil, err
	}
	if u, ok := conn.(*net.UnixConn); ok {
		return u, nil
	}
	return nil, errors.Join(errors.New("no Unix socket"), conn.Close())
}

// replaceShipped uses a folder with links to this program if the included plugins aren't installed.
func replaceShipped(o *plugin.Options, dir string) error {
	further, err := shippedPlugins(filepath.Join(dir, "plugins"))
	if i := slices.Index(o.Dirs, child.ShippedPlugins); i >= 0 {
		o.Dirs = slices.Insert(o.Dirs, i, further...)
	}
	return err
}

// notify sends a state to systemd, if it started this process.
func notify(state string) {
	_, _ = daemon.SdNotify(false, state) // If systemd doesn't receive it, it ends and restarts the process.
}
