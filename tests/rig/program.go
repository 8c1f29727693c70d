package rig

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"testing"

	"github.com/dmonitor/dmonitor/internal/testrun/testkit"
)

// built is the folder with the programs that this process has built; empty if no test needed any.
var built string

// build builds dmonitor once per process, and returns the binary's path. Main removes it.
var build = sync.OnceValues(func() (string, error) {
	dir, err := os.MkdirTemp("", "dmonitor-rig-")
	if err != nil {
		return "", err
	}
	built = dir
	binary := filepath.Join(dir, "dmonitor")
	return binary, testkit.Build(binary, "", "github.com/dmonitor/dmonitor/cmd/dmonitor")
})

// Main runs the tests of a package that uses Binary, and removes what it built.
func Main(m *testing.M) {
	code := m.Run()
	RemoveBinary()
	os.Exit(code)
}

// RemoveBinary removes what Binary has built, for a package with a TestMain of its own.
func RemoveBinary() {
	if built != "" {
		os.RemoveAll(built)
	}
}

// Binary returns the path of dmonitor, built from this tree.
func Binary(t testing.TB) string {
	t.Helper()
	binary, err := build()
	if err != nil {
		t.Fatal(err)
	}
	return binary
}

// Program returns the path of the dmonitor that a test's flags choose: the given path, or else the program of a commit, or else Binary.
func Program(t testing.TB, path, commit string) string {
	t.Helper()
	if path != "" {
		return path
	}
	if commit == "" {
		return Binary(t)
	}
	// Programs are kept under the name of their commit, and a branch moves on.
	id, err := exec.Command("git", "rev-parse", "--verify", "--short=8", commit).Output()
	if err != nil {
		t.Fatalf("find the commit %s: %v", commit, err)
	}
	return ReleasedBinary(t, strings.TrimSpace(string(id)))
}

// CopyOf writes a program anew. How its file was written decides how the kernel keeps it in memory, so that must be the same for all
// programs that a benchmark compares.
func CopyOf(t testing.TB, program string) string {
	t.Helper()
	data, err := os.ReadFile(program)
	must(t, err)
	path := filepath.Join(t.TempDir(), "dmonitor")
	must(t, os.WriteFile(path, data, 0o755))
	return path
}

// building lets one test build at a time, so that the others find the result.
var building sync.Mutex

// ReleasedBinary returns the path of a commit's program. It is built from the repository's history, unless an earlier run has done that.
func ReleasedBinary(t testing.TB, commit string) string {
	t.Helper()
	return buildCommit(t, commit, "")
}

// UnoptimisedBinary is ReleasedBinary for a program whose speed doesn't matter. The compiler doesn't optimise the project's own code, and
// so needs less time. The libraries are compiled as usual: Go's cache has most of them, and a slow NATS server would miss its time-outs.
func UnoptimisedBinary(t testing.TB, commit string) string {
	t.Helper()
	return buildCommit(t, commit, "-unoptimised", "-gcflags=github.com/dmonitor/dmonitor/...=-N -l -dwarf=false")
}

// buildCommit builds the program of a commit with more flags, and keeps it in a folder whose name ends with suffix.
func buildCommit(t testing.TB, commit, suffix string, flags ...string) string {
	t.Helper()
	binary := filepath.Join(Root(t), ".cache", "releases", commit+"-"+runtime.Version()+"-"+runtime.GOARCH+suffix, "dmonitor")
	building.Lock()
	defer building.Unlock()
	if _, err := os.Stat(binary); err == nil {
		return binary
	}
	must(t, os.MkdirAll(filepath.Dir(binary), 0o755))
	partial := fmt.Sprintf("%s.%d", binary, os.Getpid()) // Another process must not find half a program.
	must(t, testkit.Build(partial, filepath.Join(ReleasedTree(t, commit), "cmd", "dmonitor"), ".", flags...))
	must(t, os.Rename(partial, binary))
	return binary
}

// ReleasedTree returns a temporary folder with the files of a commit.
func ReleasedTree(t testing.TB, commit string) string {
	t.Helper()
	tree := t.TempDir()
	archive := exec.Command("sh", "-c", `git -C "$1" archive "$2" | tar -x -C "$3"`, "sh", Root(t), commit, tree)
	if out, err := archive.CombinedOutput(); err != nil {
		t.Fatalf("take %s out of the history: %v\n%s", commit, err, out)
	}
	return tree
}

// Root returns the top of the repository.
func Root(t testing.TB) string {
	t.Helper()
	out, err := exec.Command("git", "rev-parse", "--show-toplevel").Output()
	if err != nil {
		t.Fatalf("ask git for the top of the repository: %v", err)
	}
	return strings.TrimSpace(string(out))
}
