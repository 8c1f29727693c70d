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
		"sim":         "needed tidy sim",
		"netns cross": "needed tidy cross programs netns",
		"deb":         "needed tidy docker images deb",
	} {
		if got := strings.Join(begun(c.must(".ci/long "+stages, 0)), " "); got != want {
			t.Errorf(".ci/long %s ran %q, want %q", stages, got, want)
		}
	}
}

// TestLongListsItsStages: the list has the stages of a whole run, and runs none.
func TestLongListsItsStages(t *testing.T) {
	t.Parallel()
	c := newClone(t, "true")
	listed := append(matches(`^(\S+)`, c.must(".ci/long --list", 0)), "needed", "tidy", "docker", "images", "programs")
	ran := begun(c.must(".ci/long", 0))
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
		".ci/long sim smi":      `there is no stage "smi"; the stages are: race system bare volume sim `,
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
		if got := strings.Join(begun(c.must(".ci/long --failed", code, want...)), " "); got != stages {
			t.Fatalf("it repeated %q, want %q", got, stages)
		}
	}
	c.must("SEED=77 .ci/long", 1, "\n2 of ", "SEED=77 .ci/long sim\n", "SEED=77 .ci/long cluster\n")
	c.must(".ci/long cross", 0, "sim has not passed")
	c.setMake(`echo "ran $*"; [ $1 != sim ]`)
	repeats(1, "needed tidy sim programs cluster", "FIRST=77 ", "ROUNDS=12 SEED=77\n")
	c.setMake("true")
	repeats(0, "needed tidy sim")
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
		if !strings.Contains(out, "ran test RACE=1 SEED="+seed) || !strings.Contains(out, "FIRST="+seed) || slices.Contains(seeds, seed) {
			t.Errorf("the seed %s is not used, or is one of %q; it printed:\n%s", seed, seeds, out)
		}
		seeds = append(seeds, seed)
	}
}
