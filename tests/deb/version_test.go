package deb

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func versionOf(t *testing.T, describe ...string) (string, error) {
	t.Helper()
	out, err := exec.Command("../../packaging/version", describe...).Output()
	return strings.TrimSpace(string(out)), err
}

// TestVersion: the output of git describe becomes a version that Debian sorts in the order of the commits.
func TestVersion(t *testing.T) {
	t.Parallel()
	var last string
	for _, c := range []struct{ describe, want string }{
		{"", "0.0.0~git20261122.abc1234"}, // as packages were named before the source had a base version
		{"v0.4.0-rc.1", "0.4.0~rc.1"},
		{"v0.4.0-rc.1-3-gabc1234", "0.4.0~rc.1+3.gabc1234"},
		{"v0.4.0-rc.2", "0.4.0~rc.2"},
		{"v0.4.0", "0.4.0"},
		{"v0.4.0-2-g1234abc", "0.4.0+2.g1234abc"},
		{"v0.4.0-12-gabc1234", "0.4.0+12.gabc1234"},
		{"v0.4.0-12-gabc1234-dirty", "0.4.0+12.gabc1234.dirty"},
		{"v0.4.0-dirty", "0.4.0+dirty"},
		{"v0.4.1", "0.4.1"},
		{"v0.10.0", "0.10.0"},
	} {
		got := c.want
		if c.describe != "" {
			var err error
			if got, err = versionOf(t, c.describe); err != nil || got != c.want {
				t.Errorf("%s: %q, want %q (%v)", c.describe, got, c.want, err)
			}
		}
		if dpkg, err := exec.LookPath("dpkg"); err == nil && last != "" && c.describe != "v0.4.0-dirty" {
			if err := exec.Command(dpkg, "--compare-versions", last, "lt", got).Run(); err != nil {
				t.Errorf("Debian does not sort %s before %s", last, got)
			}
		}
		last = got
	}
	for _, bad := range []string{"0.4.0", "abc1234", "v", "v1..2", "v1.0 2", "v1.0-dirty-3"} {
		if got, err := versionOf(t, bad); err == nil {
			t.Errorf("%q is taken, as %s", bad, got)
		}
	}
}

// TestVersionOfThisTree: this tree has a version, with or without tags.
func TestVersionOfThisTree(t *testing.T) {
	t.Parallel()
	if err := exec.Command("git", "rev-parse", "HEAD").Run(); err != nil {
		t.Logf("no git here (%v): nothing to describe", err)
		return
	}
	got, err := versionOf(t)
	if err != nil || !regexp.MustCompile(`^\d+\.\d+\.\d+([+~].*)?$`).MatchString(got) {
		t.Errorf("version %q (%v)", got, err)
	}
}

// TestVersionsOfAHistory: the package of each step upgrades that of the step before, beginning with one from before the base version.
func TestVersionsOfAHistory(t *testing.T) {
	t.Parallel()
	script, err := filepath.Abs("../../packaging/version")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	after := func(step string) string {
		t.Helper()
		cmd := exec.Command("sh", "-ec", `
			base() { echo "const baseVersion = \"$1\"" >internal/proc/version.go; }
			commit() { git add .; GIT_COMMITTER_DATE=2026-11-22T$1:00Z git -c user.name=x -c user.email=x@localhost commit -qm x --allow-empty; }
			`+step+"; packaging/version", "-", script)
		cmd.Dir = dir
		cmd.Env = []string{"PATH=" + os.Getenv("PATH"), "TZ=Asia/Tokyo"}
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("%s: %v\n%s", step, err, out)
		}
		return strings.TrimSpace(string(out))
	}
	last := "0.0.0~git20261231.fffffff"
	for _, c := range []struct{ step, want string }{
		{`mkdir -p packaging internal/proc; cp "$1" packaging; base 1.0.0`, "1.0.0~dev"},
		{"git init -q -b main; commit 09:00", "1.0.0~git20261122090000.COMMIT"},
		{"git tag v0.4.0; commit 09:01", "1.0.0~git20261122090100.COMMIT"},
		{"echo >>internal/proc/version.go", "1.0.0~git20261122090100.COMMIT.dirty"},
		{"commit 10:00; git tag v1.0.0-rc.1", "1.0.0~rc.1"},
		{"commit 11:00; git tag v1.0.0", "1.0.0"},
		{"commit 12:00", "1.0.0+1.COMMIT"},
		{"base 1.9.0; commit 13:00", "1.9.0~git20261122130000.COMMIT"},
		{"git tag v1.10.0", "1.10.0"},
	} {
		got := after(c.step)
		if regexp.MustCompile(`g[0-9a-f]{7}`).ReplaceAllString(got, "COMMIT") != c.want {
			t.Errorf("after %s: %s, want %s", c.step, got, c.want)
		}
		if dpkg, err := exec.LookPath("dpkg"); err == nil && exec.Command(dpkg, "--compare-versions", last, "lt", got).Run() != nil {
			t.Errorf("Debian does not sort %s before %s", last, got)
		}
		last = got
	}
}
