package plan

import (
	"cmp"
	"os/exec"
	"testing"
)

func TestVersionsHaveDebiansOrder(t *testing.T) {
	t.Parallel()
	rising := []string{
		"0.0.0~git20261122.abc1234", "0.9.0", "0.10.0", "1.0.0~dev", "1.0.0~git20261122093000.gabc1234",
		"1.0.0~git20261122093000.gabc1234.dirty", "1.0.0~rc.2", "1.0.0~rc.10", "1.0.0", "1.0.0-2", "1.0.0-10", "1.0.0a", "1.0.0z",
		"1.0.0+9.gfff1234", "1.0.0+12.gabc1234", "1.0.01", "1.0.2", "1:0.1",
	}
	dpkg, _ := exec.LookPath("dpkg")
	for i, a := range rising {
		for j, b := range rising {
			if got, want := compareVersions(a, b), cmp.Compare(i, j); got != want {
				t.Errorf("%s against %s: got %d, want %d", a, b, got, want)
			}
		}
		if dpkg != "" && i > 0 && exec.Command(dpkg, "--compare-versions", rising[i-1], "lt", a).Run() != nil {
			t.Errorf("dpkg doesn't sort %s before %s", rising[i-1], a)
		}
	}
}

func FuzzCompareVersions(f *testing.F) {
	f.Add("1.0.0~rc.1", "1:1.00-2")
	f.Add("", "\xff\n-")
	f.Fuzz(func(t *testing.T, a, b string) {
		if compareVersions(a, b) != -compareVersions(b, a) {
			t.Errorf("the order of %q and %q depends on which comes first", a, b)
		}
		if compareVersions(a+"~", a) >= 0 {
			t.Errorf("a tilde doesn't lower %q", a)
		}
	})
}

func TestAReleaseDowngradesNothing(t *testing.T) {
	t.Parallel()
	release := func(version string) Want { return Want{Programs: debs(version), Upgrade: true, Release: true} }
	wantPlans(t, []scene{
		{rule: "an older release is refused", before: "a", line: "a", want: release("1~rc.1"), refusal: "--package"},
		{
			rule: "also for a remote prober", before: "a +p", line: "a +p", want: release("9"), refusal: "p has 10",
			change: on([]string{"p"}, func(m *Machine) { m.Version = "10" }),
		},
		{rule: "the same one changes nothing", before: "a", line: "a", want: release("1")},
		{rule: "a newer one upgrades", before: "a", line: "a", want: release("2"), steps: anySteps, says: "from 1 to 2"},
		{rule: "an empty machine takes any", line: "a", want: release("0~1"), steps: anySteps},
		{rule: "a package goes back", before: "a", line: "a", want: upgrade("0.9"), steps: anySteps, says: "from 1 to 0.9"},
		{
			rule: "no note suggests the downgrade", before: "a", line: "a", want: Want{Programs: debs("0.9"), Release: true},
			says: "the release is older", not: "--upgrade",
		},
		{
			rule: "what a program prints isn't compared", before: "a", line: "a", want: release("2"), refusal: "without a package",
			change: on([]string{"a"}, func(m *Machine) { m.Version, m.Packaged = "abc1234", false }),
		},
	})
}

func TestAProgramBeforeTheLastReleaseIsUpgradedFirst(t *testing.T) {
	t.Parallel()
	for version, want := range map[string]bool{"0.4.0": true, "v1.3.0": true, "1.4.0~git20270106.gabc": false, "v1.4.0": false, "1.10.0": false} {
		if IsTooOld(version) != want {
			t.Errorf("%s: want %t", version, want)
		}
	}
	old := on([]string{"a"}, func(m *Machine) { m.TooOld = true })
	wantPlans(t, []scene{
		{rule: "it is refused", before: "a", change: old, line: "a +p", refusal: "can't read what setup writes"},
		{rule: "unless this run upgrades it", before: "a", change: old, line: "a", want: upgrade("2"), steps: "upgrade:a!"},
	})
}
