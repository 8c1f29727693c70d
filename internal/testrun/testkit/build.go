package testkit

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
)

// Build compiles a program of this project as it is released: without C, the names of this machine's folders and data for
// debuggers. Go's cache then has each package once, whichever test or folder needs it. The path of pkg begins at folder.
//
// Go's cache has no linked programs. So they stay in .cache/programs, and only a program that has changed is linked again.
//
// The cache of passed tests compares the files of this module that a test looked at with the functions of package os. Those have to
// be the program's sources, and nothing that changes with every build.
func Build(program, folder, pkg string, flags ...string) error {
	store, err := programs(folder)
	if err != nil {
		return fmt.Errorf("build %s: %w", pkg, err)
	}
	if err := lookAtSources(folder, pkg); err != nil {
		return fmt.Errorf("build %s: %w", pkg, err)
	}
	lock, err := syscall.Open(filepath.Join(store, "lock"), syscall.O_CREAT|syscall.O_RDWR|syscall.O_CLOEXEC, 0o600)
	if err != nil {
		return fmt.Errorf("build %s: lock %s: %w", pkg, store, err)
	}
	defer func() { _ = syscall.Close(lock) }()
	if err := syscall.Flock(lock, syscall.LOCK_EX); err != nil {
		return fmt.Errorf("build %s: wait for another test: %w", pkg, err)
	}
	kept := filepath.Join(store, fmt.Sprintf("%s-%.4x", filepath.Base(program), sha256.Sum256(fmt.Append(nil, pkg, flags))))
	cmd := exec.Command("go", append(append([]string{"build", "-trimpath", "-gcflags=all=-dwarf=false", "-ldflags=-s -w", "-o", kept}, flags...), pkg)...)
	cmd.Dir, cmd.Env = folder, append(os.Environ(), "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("build %s: %w\n%s", pkg, err, out)
	}
	// Tests may change their copy. Another process writes it: a child that a parallel test starts now would keep it open here, and
	// then the copy can't be run.
	if out, err := exec.Command("cp", kept, program).CombinedOutput(); err != nil {
		return fmt.Errorf("copy %s: %w\n%s", kept, err, out)
	}
	return nil
}

// programs creates and returns the folder for linked programs, in the workspace that contains folder.
func programs(folder string) (string, error) {
	root, err := filepath.Abs(folder)
	if err != nil {
		return "", err
	}
	for dir := root; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.work")); err == nil {
			root = dir
			break
		}
	}
	store := filepath.Join(root, ".cache")
	for _, name := range []string{"", "programs"} {
		store = filepath.Join(store, name)
		if err := syscall.Mkdir(store, 0o755); err != nil && !errors.Is(err, fs.ErrExist) {
			return "", fmt.Errorf("create %s: %w", store, err)
		}
	}
	return store, nil
}

// lookAtSources looks at the files from which a program is compiled, and at their folders, which may get others.
func lookAtSources(folder, pkg string) error {
	const files = `{{if not .Standard}}{{$dir := .Dir}}{{$dir}}{{"\n"}}{{with .Module}}{{.GoMod}}{{"\n"}}{{end}}{{range .GoFiles}}{{$dir}}/{{.}}{{"\n"}}{{end}}{{range .EmbedFiles}}{{$dir}}/{{.}}{{"\n"}}{{end}}{{end}}`
	cmd := exec.Command("go", "list", "-deps", "-f", files, pkg)
	cmd.Dir, cmd.Env = folder, append(os.Environ(), "CGO_ENABLED=0")
	out, err := cmd.Output()
	if failed := new(exec.ExitError); errors.As(err, &failed) {
		return fmt.Errorf("list what it is compiled from: %w\n%s", err, failed.Stderr)
	}
	if err != nil {
		return fmt.Errorf("list what it is compiled from: %w", err)
	}
	for name := range strings.Lines(string(out)) {
		if name = strings.TrimSpace(name); name == "" {
			continue
		}
		if _, err := os.Stat(name); err != nil {
			return err
		}
	}
	return nil
}
