//go:build deb

package deb

import (
	"bytes"
	"debug/elf"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/dmonitor/dmonitor/tests/rig"
)

// TestLintian: Debian's own checker reports no error and no warning for the packages of either architecture.
func TestLintian(t *testing.T) {
	t.Parallel()
	for _, pkg := range []string{olderPkg, other} {
		cmd := exec.Command("lintian", "--allow-root", "--fail-on", "error,warning", "--tag-display-limit", "0", pkg)
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Errorf("lintian %s: %v\n%s", filepath.Base(pkg), err, out)
		}
	}
}

// TestManualIsWhole: no link in the package is broken, in the Markdown or in the site.
func TestManualIsWhole(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if out, err := exec.Command("dpkg-deb", "-x", olderPkg, dir).CombinedOutput(); err != nil {
		t.Fatalf("unpack: %v\n%s", err, out)
	}
	rig.WantWholeManual(t, filepath.Join(dir, "usr/share/doc/dmonitor"))
}

// TestTarball: the tarball has its checksum, the program, the manual and the examples. Another version makes another package.
// TestRelease in tests/setup shows that the same source makes the same bytes.
func TestTarball(t *testing.T) {
	t.Parallel()
	if bytes.Equal(content(t, olderPkg), content(t, newerPkg)) {
		t.Error("two versions are the same")
	}
	tarball, err := built(filepath.Dir(olderPkg), ".tar.gz")
	if err != nil {
		t.Fatal(err)
	}
	sums := exec.Command("sha256sum", "--check", "--strict", "SHA256SUMS")
	sums.Dir = filepath.Dir(tarball)
	if out, err := sums.CombinedOutput(); err != nil {
		t.Errorf("SHA256SUMS: %v\n%s", err, out)
	}
	dir := t.TempDir()
	if out, err := exec.Command("tar", "-C", dir, "--strip-components=1", "-xzf", tarball).CombinedOutput(); err != nil {
		t.Fatalf("unpack: %v\n%s", err, out)
	}
	if out, err := exec.Command(filepath.Join(dir, "dmonitor"), "version").Output(); err != nil || !strings.Contains(string(out), older+" ") {
		t.Errorf("the tarball's dmonitor says %q (%v)", out, err)
	}
	rig.WantWholeManual(t, dir)
	for _, example := range []string{"examples/subscriber.py", "examples/subscriber/main.go"} { // It gets them from the package's tree.
		if !bytes.Equal(content(t, filepath.Join(dir, example)), content(t, "../../docs/"+example)) {
			t.Errorf("the tarball has another %s", example)
		}
	}
}

func content(t *testing.T, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// TestOtherArchitecture: the other package has a program for the other architecture, static and stripped, and otherwise the
// same files.
func TestOtherArchitecture(t *testing.T) {
	t.Parallel()
	var lists [2]string
	for i, c := range []struct {
		pkg  string
		arch string
	}{{olderPkg, runtime.GOARCH}, {other, map[string]string{"amd64": "arm64", "arm64": "amd64"}[runtime.GOARCH]}} {
		dir := t.TempDir()
		if out, err := exec.Command("dpkg-deb", "-x", c.pkg, dir).CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		out, err := exec.Command("find", dir, "-printf", "%P %M %l\n").Output()
		if err != nil {
			t.Fatal(err)
		}
		lists[i] = string(out)
		for _, program := range []string{"usr/bin/dmonitor", "usr/lib/dmonitor/dmonitor-plugins"} {
			bin, err := elf.Open(filepath.Join(dir, program))
			if err != nil {
				t.Fatal(err)
			}
			defer bin.Close()
			if want := map[string]elf.Machine{"amd64": elf.EM_X86_64, "arm64": elf.EM_AARCH64}[c.arch]; bin.Machine != want {
				t.Errorf("%s: %s is for %v", c.pkg, program, bin.Machine)
			}
			for _, p := range bin.Progs {
				if p.Type == elf.PT_INTERP {
					t.Errorf("%s: %s is not static", c.pkg, program)
				}
			}
			if bin.Section(".symtab") != nil {
				t.Errorf("%s: %s is not stripped", c.pkg, program)
			}
		}
		field, err := exec.Command("dpkg-deb", "-f", c.pkg, "Architecture").Output()
		if err != nil || strings.TrimSpace(string(field)) != c.arch {
			t.Errorf("%s: Architecture: %s (%v)", c.pkg, field, err)
		}
	}
	if lists[0] != lists[1] {
		t.Errorf("the packages have other files:\n%s\n%s", lists[0], lists[1])
	}
}
