package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/dmonitor/dmonitor/cmd/dmonitor/imports"
	"github.com/dmonitor/dmonitor/internal/confdir"
	"github.com/dmonitor/dmonitor/internal/proc"
)

// usableFolder returns an error unless dir is empty or doesn't exist.
func usableFolder(dir string) error {
	entries, err := os.ReadDir(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return fmt.Errorf("%w: --to: %w", proc.ErrUsage, err)
	case len(entries) > 0:
		return hintError{fmt.Errorf("%w: %s is not empty", proc.ErrUsage, dir), "choose another folder with --to DIR, or remove this one"}
	}
	return nil
}

// writeImport writes the files below dir, and nowhere else.
func writeImport(dir string, files []imports.File) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("%w: --to: %w", proc.ErrUsage, err)
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return fmt.Errorf("write to %s: %w", dir, err)
	}
	defer root.Close()
	for _, file := range files {
		if err := writeImported(root, file); err != nil {
			return fmt.Errorf("write to %s: %w", dir, err)
		}
	}
	return nil
}

func writeImported(root *os.Root, file imports.File) error {
	for i, c := range file.Path {
		if c != '/' {
			continue
		}
		mode := fs.FileMode(0o755)
		if file.Path[:i] == confdir.SecretsDir {
			mode = 0o750
		}
		if err := root.Mkdir(file.Path[:i], mode); err != nil && !errors.Is(err, fs.ErrExist) {
			return err
		}
		if err := root.Chmod(file.Path[:i], mode); err != nil { // The umask may have removed some rights.
			return err
		}
	}
	f, err := root.OpenFile(file.Path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, file.Mode&0o700)
	if err != nil {
		return err
	}
	_, err = f.Write(file.Data)
	return errors.Join(err, f.Chmod(confdir.ModeFor(file.Path, file.Data, file.Mode)), f.Close())
}

// checkImport returns an error if the files aren't valid, which would be our mistake.
func checkImport(dir string, defaults confdir.Defaults) error {
	_, problems := confdir.Read(os.DirFS(dir), defaults)
	if len(problems) == 0 {
		return nil
	}
	return hintError{
		fmt.Errorf("%s was written, but is not valid: %v", dir, problems[0]),
		"dmonitor validate " + dir + " shows all problems; please report that the import made them",
	}
}
