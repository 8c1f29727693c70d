package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/mattn/go-isatty"

	"github.com/dmonitor/dmonitor/internal/base/folder"
	"github.com/dmonitor/dmonitor/internal/base/owner"
	"github.com/dmonitor/dmonitor/internal/key"
	"github.com/dmonitor/dmonitor/internal/proc"
)

type keygenCmd struct {
	Out string `short:"o" placeholder:"FILE" help:"Write the key to this file, mode 0600. Run by root, the group dmonitor may read it, too. An existing file is never replaced."`
}

// Help is shown under the command's flags.
func (keygenCmd) Help() string {
	return "Nodes with the same key trust each other, and nobody else:\n\n" +
		"    dmonitor keygen -o /etc/dmonitor/cluster.key\n\n" +
		"Copy the file to the other nodes over an encrypted connection, such as scp."
}

// Run prints a new cluster key, or writes it to a file.
func (c keygenCmd) Run(a *app) error {
	text := []byte(key.New() + "\n")
	if c.Out == "" {
		if _, err := a.stdout.Write(text); err != nil {
			return fmt.Errorf("print the key: %w", err)
		}
		if isTerminal(a.stdout) {
			fmt.Fprintln(a.stderr, "# This key is not stored anywhere. To write one to a file: dmonitor keygen -o /etc/dmonitor/cluster.key")
		}
		return nil
	}
	err := folder.Create(c.Out, text, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return hintError{
			fmt.Errorf("%s already exists. It was not replaced: nodes with the old key would refuse this one", c.Out),
			"to change the key of a cluster, see docs/operations/credentials.md; to start a new cluster, remove the file first",
		}
	}
	if err != nil {
		return hintError{fmt.Errorf("write the key: %w", err), "run the command as root, or choose another folder"}
	}
	ring, err := key.Parse(c.Out, text)
	if err != nil {
		return err
	}
	fmt.Fprintf(a.stdout, "wrote the new cluster key %s to %s%s\n", ring, c.Out, letGroupRead(c.Out))
	fmt.Fprintf(a.stdout, "next: copy it to the same place on every node; running nodes use it within seconds\n")
	if e, err := a.env(); err == nil {
		if want, _ := e.KeyPath(); !folder.Same(want, c.Out) {
			fmt.Fprintf(a.stdout, "note: dmonitor expects the key at %s; set DMONITOR_KEY_FILE for another place\n", want)
		}
	}
	return nil
}

// letGroupRead gives the packages' service the right to read the key, and prints that.
func letGroupRead(file string) string {
	gid := owner.ServiceGroup()
	if gid < 0 || os.Geteuid() != 0 {
		return ""
	}
	err := os.Chown(file, -1, gid)
	if err == nil {
		err = os.Chmod(file, 0o640)
	}
	if err != nil {
		return fmt.Sprintf(" (but the group %s can't read it: %v)", owner.Service, err)
	}
	return ", readable by the group " + owner.Service
}

func isTerminal(w any) bool {
	f, ok := w.(proc.File)
	return ok && isatty.IsTerminal(f.Fd())
}

// ring reads the cluster key of this host. A missing key is an error.
func (a *app) ring() (*key.Ring, proc.Env, error) {
	e, err := a.env()
	if err != nil {
		return nil, e, err
	}
	path, _ := e.KeyPath()
	ring, err := e.LoadKey()
	switch {
	case err != nil:
		return nil, e, err
	case ring == nil:
		return nil, e, hintError{
			fmt.Errorf("there is no key at %s, and none that you may read at %s: %w", path, e.OwnKeyPath(), fs.ErrNotExist),
			"run the command as root, on a node that has started once; for a new cluster: dmonitor keygen -o " + path,
		}
	}
	return ring, e, nil
}
