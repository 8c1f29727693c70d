package gate

import (
	"slices"
	"strings"
	"testing"
)

// TestLongRunsChosenStages: the long run has only the named stages, and prepares only what they need.
func TestLongRunsChosenStages(t *testing.T) {
	t.Parallel()
	c := newClone(t, "true")
	for stages, want := range map[string]string{
		"sim":        "needed tidy sim",
		"vuln netns": "needed tidy programs netns vuln",
		"install":    "needed tidy install",
		"deb":        "needed tidy docker images package deb",
		"helm":       "needed tidy docker images image helm",
		"--install":  "needed tidy docker images package image install compose container deb setup helm release",
	} {
		if got := strings.Join(begun(c.must(".ci/long "+stages, 0)), " "); got != want {
			t.Errorf(".ci/long %s ran %q, want %q", stages, got, want)
		}
	}
}

// TestLongListsItsStages: the list has the stages of a whole run and those of the installation, and runs none. No stage is in both runs.
func TestLongListsItsStages(t *testing.T) {
	t.Parallel()
	c := newClone(t, "true")
	listed := append(matches(`^(\S+)`, c.must(".ci/long --list", 0)), "needed", "tidy", "compile", "programs")
	listed = append(listed, "needed", "tidy", "docker", "images", "package", "image")
	ran := begun(c.must(".ci/long && .ci/long --install", 0))
	slices.Sort(listed)
	slices.Sort(ran)
	if !slices.Equal(listed, ran) {
		t.Errorf("listed or preparing: %q, but it ran %q", listed, ran)
	}
}

// TestWrongArguments: the scripts say what is wrong, and run nothing.
func TestWrongArguments(t *testing.T) {
	t.Parallel()
	c := newClone(t, "true")
	for line, want := range map[string]string{
		".ci/long sim smi":      `there is no stage "smi"; the stages are: uplink far mta `,
		".ci/long --failed sim": `there is no stage "--failed"`,
		"SEED=x .ci/long sim":   "it must be a number",
		".ci/run lint":          "without arguments",
	} {
		if ran := begun(c.must(line, 2, want)); len(ran) > 0 {
			t.Errorf("%s ran %q", line, ran)
		}
	}
}

// TestLongRepeatsWhatFailed: a failed stage is repeated with its seed until it passes, whatever ran in between.
func TestLongRepeatsWhatFailed(t *testing.T) {
	t.Parallel()
	c := newClone(t, `echo "ran $*"; [ $1 != sim ] && [ "$2" != ROUNDS=12 ]`)
	repeats := func(code int, stages string, want ...string) {
		t.Helper()
		ran := begun(c.must(".ci/long --failed", code, want...))
		slices.Sort(ran) // The lanes run side by side.
		if got := strings.Join(ran, " "); got != stages {
			t.Fatalf("it repeated %q, want %q", got, stages)
		}
	}
	c.must("SEED=77 .ci/long", 1, "\n2 of ", "SEED=77 .ci/long sim\n", "SEED=77 .ci/long cluster\n")
	c.must(".ci/long cross", 0, "sim has not passed")
	c.setMake(`echo "ran $*"; [ $1 != sim ]`)
	repeats(1, "cluster needed programs sim tidy", "FIRST=77 ", "ROUNDS=12 SEED=77\n")
	c.setMake("true")
	repeats(0, "needed sim tidy")
	repeats(0, "", "nothing to repeat")
}

// TestSeeds: the gate runs the same commands every time. Each long run has a new seed, and prints it.
func TestSeeds(t *testing.T) {
	t.Parallel()
	c := newClone(t, `echo "ran $*"`)
	commands := func(line string) []string {
		return slices.Sorted(slices.Values(matches(`^ran (.*)`, c.must(line, 0))))
	}
	if a, b := commands(".ci/run"), commands(".ci/run"); !slices.Equal(a, b) {
		t.Errorf("two gates differ:\n%q\n%q", a, b)
	}
	var seeds []string
	for range 2 {
		out := c.must(".ci/long race sim", 0, "the seed is ")
		seed := matches(`^the seed is (\d+)`, out)[0]
		if !strings.Contains(out, "ran test-race SEED="+seed) || !strings.Contains(out, "FIRST="+seed) || slices.Contains(seeds, seed) {
			t.Errorf("the seed %s is not used, or is one of %q; it printed:\n%s", seed, seeds, out)
		}
		seeds = append(seeds, seed)
	}
}

// TestInstallationSharesItsBuilds: the stages get the package and the image of this run, unless building these has failed. Both are removed.
func TestInstallationSharesItsBuilds(t *testing.T) {
	t.Parallel()
	const says = `echo "ran $*: package $DMONITOR_TEST_PACKAGES, image $DMONITOR_TEST_IMAGE."`
	c := newClone(t, says+`; [ $1 != shared-package ] || mkdir "${2#OUT=}"`)
	program(t, c.dir, "bin/docker", `echo "docker $*" >>docker.log`)
	out := c.must(".ci/long setup", 0, "ran shared-package OUT=", "ran shared-image IMAGE=")
	folder, image := matches(`^ran shared-package OUT=(\S+):`, out)[0], matches(`^ran shared-image IMAGE=(\S+):`, out)[0]
	if want := "ran test-setup: package " + folder + ", image " + image + "."; !strings.Contains(out, want) {
		t.Errorf("want %q in:\n%s", want, out)
	}
	c.must("cat docker.log; test ! -e "+folder, 0, "docker rmi "+image+"\n")

	c.setMake(says + `; case $1 in shared-*) exit 1; esac`)
	c.must(".ci/long setup", 1, "ran test-setup: package , image .")
}
