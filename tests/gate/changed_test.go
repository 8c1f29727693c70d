package gate

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const releases = "tests/upgrade/release_test.go"

// newReleasedClone returns a clone with the packages p0 to p10, each with a fuzz target. Its only commit is the last release.
func newReleasedClone(t *testing.T) clone {
	t.Helper()
	c := newClone(t, "true")
	for _, name := range []string{"changed", "fuzz"} {
		executable(t, filepath.Join(c.dir, ".ci", name), read(t, filepath.Join(tree, ".ci", name)))
	}
	for i := range 11 {
		executable(t, fmt.Sprintf("%s/p%d/x_test.go", c.dir, i), "func FuzzIt(f *testing.F) {\n")
	}
	c.must(`mkdir -p tests/upgrade && echo tests >.gitignore && git init -q && git add -A &&
git -c user.name=x -c user.email=x@localhost commit -qm release &&
printf 'const (\n\tformat1  = "1234567"\n\tformat10 = "%s" // 1.4\n)\nconst lastRelease = format10\n' $(git rev-parse --short=8 HEAD) >`+releases, 0)
	return c
}

// TestChanged: commits, edits, new files and test data count. Without the release's commit everything does, and without its name the script fails.
func TestChanged(t *testing.T) {
	t.Parallel()
	c := newReleasedClone(t)
	c.must(`.ci/changed --then "p1 p2" false`, 0, "nothing to do")
	c.must(`echo >>p1/x_test.go && git -c user.name=x -c user.email=x@localhost commit -qam later &&
echo >>p2/x_test.go && mkdir -p p3/testdata/fuzz && touch p3/testdata/fuzz/1 p4/new.go`, 0)
	if got := c.must(".ci/changed", 0); got != "p1\np2\np3\np4\n" {
		t.Errorf("changed are %q", got)
	}
	c.must(`.ci/changed --then "p0 p2" sh -c 'exit 7'`, 7)
	c.must(`.ci/changed --then "p0 p10" false`, 0, "nothing to do")
	c.must(`echo 'const lastRelease = "1234567"' >`+releases+`; .ci/changed`, 0, "everything counts as changed", "\np10\n")
	c.must(`echo 'const lastRelease = format2' >`+releases+`; .ci/changed --then p0 true`, 1, "can't find the commit")
}

// TestChangedKnowsTheLastRelease: the script understands the real list of releases.
func TestChangedKnowsTheLastRelease(t *testing.T) {
	t.Parallel()
	c := newReleasedClone(t)
	executable(t, filepath.Join(c.dir, releases), read(t, filepath.Join(tree, releases)))
	c.must(".ci/changed", 0, "this clone lacks the last release")
}

// TestFuzzTakesChangedPackagesAndAFifth: five seeds in a row try a changed package five times, and every other package once.
func TestFuzzTakesChangedPackagesAndAFifth(t *testing.T) {
	t.Parallel()
	c := newReleasedClone(t)
	program(t, c.dir, "bin/go", `[ $1 = test ] || exit 0; while [ "$1" != -o ]; do shift; done; printf '#!/bin/sh\necho tried ${PWD##*/}\n' >"$2"; chmod +x "$2"`)
	out := c.must("echo >>p1/x_test.go; for seed in 71 72 73 74 75; do CHANGED_AND_FIFTH=$seed .ci/fuzz 1x; done", 0)
	got := strings.Join(slices.Sorted(slices.Values(matches(`^tried (.*)`, out))), " ")
	if got != "p0 p1 p1 p1 p1 p1 p10 p2 p3 p4 p5 p6 p7 p8 p9" || strings.Count(out, "3 fuzz targets, none failed") != 5 {
		t.Errorf("it tried %s; it printed:\n%s", got, out)
	}
	if out := c.must(".ci/fuzz none", 0, "11 fuzz targets"); strings.Contains(out, "tried") {
		t.Errorf("it should only compile, but printed:\n%s", out)
	}
}
