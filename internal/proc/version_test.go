package proc

import "testing"

// TestVersionOfModule: a program that plain Go has built names the base version and its commit, unless there is a tag.
func TestVersionOfModule(t *testing.T) {
	t.Parallel()
	for module, want := range map[string]string{
		"":                                   baseVersion,
		"(devel)":                            baseVersion,
		"v0.0.0-20261122093000-abc1234def56": baseVersion + "~git20261122093000.gabc1234",
		"v0.0.0-20261122093000-abc1234def56+dirty": baseVersion + "~git20261122093000.gabc1234.dirty",
		"v1.2.3":                               "v1.2.3",
		"v1.2.4-0.20261122093000-abc1234def56": "v1.2.4-0.20261122093000-abc1234def56",
	} {
		if got := versionOfModule(module); got != want {
			t.Errorf("%q: got %s, want %s", module, got, want)
		}
	}
}
