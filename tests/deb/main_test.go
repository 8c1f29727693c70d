//go:build deb

package deb

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"sync"
	"testing"
)

// Two versions. For Debian, the second is an upgrade of the first.
const (
	older, olderDeb = "v0.9.0-3-gabc1234", "0.9.0+3.gabc1234"
	newer, newerDeb = "v1.10.0", "1.10.0" // as "make shared-package" builds it
)

// cache stays between runs. It has the Debian that is copied for every test.
const cache = "../../.cache/deb"

var onlyDebian = flag.Bool("only-debian", false, "install the Debian if it is missing, and run no test")

// These are built by TestMain.
var (
	here               string // a folder for this run
	olderPkg, newerPkg string // packages for this machine
	other              string // the older one for the other architecture
	base               string // a Debian
)

// TestMain builds the packages and prepares a Debian. It fails where the tests can't run, because a test that passes without
// running would be misleading.
func TestMain(m *testing.M) { os.Exit(run(m)) }

func run(m *testing.M) int {
	if os.Geteuid() != 0 {
		return refuse("a Debian of its own needs root: sudo make test-deb")
	}
	for _, tool := range []string{"debootstrap", "systemd-nspawn", "nsenter", "lintian", "hugo", "dpkg-deb"} {
		if _, err := exec.LookPath(tool); err != nil {
			return refuse(tool + " is missing: make test-deb installs it")
		}
	}
	abs, err := filepath.Abs(cache)
	if err == nil {
		err = os.MkdirAll(abs, 0o755)
	}
	if err == nil {
		here, err = os.MkdirTemp(abs, "run-")
	}
	if err != nil {
		return refuse(err.Error())
	}
	defer os.RemoveAll(here)
	if flag.Parse(); *onlyDebian {
		if _, err := debian(); err != nil {
			return refuse(err.Error())
		}
		return 0
	}
	if err := prepare(); err != nil {
		return refuse(err.Error())
	}
	return m.Run()
}

func refuse(why string) int {
	fmt.Fprintln(os.Stderr, "FAIL: tests/deb: "+why)
	return 1
}

func prepare() error {
	arch, foreign := runtime.GOARCH, map[string]string{"amd64": "arm64", "arm64": "amd64"}[runtime.GOARCH]
	if foreign == "" {
		return fmt.Errorf("there is no package for %s", arch)
	}
	if err := snapshot(filepath.Join(here, source)); err != nil {
		return err
	}
	var all sync.WaitGroup
	errs := make([]error, 4)
	all.Go(func() { base, errs[3] = debian() })
	// One after the other: two compilers at once would build everything twice, but the second one finds what the first has
	// built.
	all.Go(func() {
		olderPkg, errs[0] = pack("both", "older", older, arch)
		newerPkg, errs[1] = newerPackage(arch)
		other, errs[2] = pack("deb", "other", older, foreign)
	})
	all.Wait()
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return nil
}

// newerPackage returns the package that the long run has built, or else builds it.
func newerPackage(arch string) (string, error) {
	shared := os.Getenv("DMONITOR_TEST_PACKAGES")
	if shared == "" {
		return pack("deb", "newer", newer, arch)
	}
	path := filepath.Join(shared, "dmonitor_"+newerDeb+"_"+arch+".deb")
	_, err := os.Stat(path)
	return path, err
}

// source is the folder with a copy of the source tree.
const source = "source"

func snapshot(dir string) error {
	cmd := exec.Command("bash", "-c", `set -o pipefail; mkdir -p "$1/.cache" &&
		tar -C ../.. --exclude=./.git --exclude=./.cache --exclude=./bin --exclude=./dist -cf - . | tar -C "$1" -xf -`, "-", dir)
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("copy the source: %w\n%s", err, out)
	}
	return nil
}

// pack builds a package, or with "both" also a tarball beside it, from a copy of the source, in a new folder.
func pack(what, folder, version, arch string) (string, error) {
	out := filepath.Join(here, folder)
	cmd := exec.Command("packaging/build", what, arch)
	cmd.Dir = filepath.Join(here, source)
	cmd.Env = append(os.Environ(), "OUT="+out, "VERSION="+version, "SOURCE_DATE_EPOCH=1767225600")
	if text, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build the %s of %s for %s: %w\n%s", what, version, arch, err, text)
	}
	return built(out, ".deb")
}

// built returns the only file in a folder with this ending.
func built(dir, ending string) (string, error) {
	found, err := filepath.Glob(filepath.Join(dir, "dmonitor_*"+ending))
	if err != nil || len(found) != 1 {
		return "", fmt.Errorf("built %q, want one file with the ending %s", found, ending)
	}
	return found[0], nil
}
