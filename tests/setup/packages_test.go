//go:build setup

package setup

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"sync"
	"testing"
)

// root is the top of the repository.
const root = "../.."

// lastRelease is the commit of the older package.
const lastRelease = "771d2f1b"

// The versions that the two packages and their programs have. For Debian, today's is an upgrade.
const releasedVersion, todaysVersion = "1.4.0", "1.10.0"

// scratch is a folder for this run.
var scratch string

func TestMain(m *testing.M) {
	var err error
	if scratch, err = os.MkdirTemp("", "dmonitor-setup-"); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	defer os.RemoveAll(scratch)
	m.Run()
}

// todaysPackage returns the path of the package of this tree.
func todaysPackage(t *testing.T) string {
	t.Helper()
	deb, err := buildToday()
	must(t, err)
	return deb
}

// todaysProgram returns the path of the program from that package.
func todaysProgram(t *testing.T) string {
	t.Helper()
	todaysPackage(t)
	return filepath.Join(scratch, "today/usr/bin/dmonitor")
}

// releasedPackage returns the path of the package of lastRelease.
func releasedPackage(t *testing.T) string {
	t.Helper()
	deb, err := buildReleased()
	must(t, err)
	return deb
}

var buildToday = sync.OnceValues(func() (string, error) {
	deb, err := packToday()
	if err != nil {
		return "", err
	}
	return deb, script(`dpkg-deb -x "$1" "$2"`, deb, filepath.Join(scratch, "today"))
})

// packToday returns the package that the long run has built, or else builds it.
func packToday() (string, error) {
	if shared := os.Getenv("DMONITOR_TEST_PACKAGES"); shared != "" {
		return filepath.Join(shared, debName(todaysVersion)), nil
	}
	return pack(root, todaysVersion)
}

var buildReleased = sync.OnceValues(func() (string, error) { return packCommit(lastRelease, releasedVersion) })

// packCommit builds from the repository's history, unless an earlier run has done that.
func packCommit(commit, version string) (string, error) {
	kept, err := filepath.Abs(filepath.Join(root, ".cache/releases", commit+"-"+runtime.Version()+"-"+runtime.GOARCH, debName(version)))
	if err != nil {
		return "", err
	}
	if _, err := os.Stat(kept); err == nil {
		return kept, nil
	}
	tree := filepath.Join(scratch, commit)
	if err := script(`mkdir "$3" && git -C "$1" archive "$2" | tar -x -C "$3"`, root, commit, tree); err != nil {
		return "", err
	}
	deb, err := pack(tree, version)
	if err != nil {
		return "", err
	}
	return kept, script(`install -D -m 644 "$1" "$2.$$" && mv "$2.$$" "$2"`, deb, kept) // Another run must not find half a package.
}

func debName(version string) string { return "dmonitor_" + version + "_" + runtime.GOARCH + ".deb" }

// pack builds the package of a source tree.
func pack(tree, version string) (string, error) {
	if os.Getenv("NFPM") == "" || os.Getenv("MD2MAN") == "" {
		return "", errors.New("NFPM or MD2MAN is not set: make test-setup does that")
	}
	out := filepath.Join(scratch, version)
	return filepath.Join(out, debName(version)), script(
		`cd "$1" && mkdir -p .cache && OUT=$2 VERSION=v$3 SOURCE_DATE_EPOCH=1767225600 packaging/build deb "$4"`, tree, out, version, runtime.GOARCH)
}

func script(text string, args ...string) error {
	if out, err := exec.Command("bash", append([]string{"-o", "pipefail", "-c", text, "-"}, args...)...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s with %q: %w\n%s", text, args, err, out)
	}
	return nil
}
