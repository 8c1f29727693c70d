package proc

import "testing"

// The first process reaps what it has inherited, and never a program that it has started itself.
func TestDeadOrphans(t *testing.T) {
	for _, c := range []struct {
		name, stat string
		want       bool
	}{
		{"left by an exec probe", "31 (sleep) Z 1 30 30 0", true},
		{"left by nsenter, whose group is outside", "31 (sleep) Z 1 0 0 0", true},
		{"a job of an interactive shell", "31 (sleep) Z 1 31 30 0", true},
		{"started by the entry point", "31 (sleep) Z 1 1 1 0", true},
		{"a name like the other fields", "31 (a) S 7 (b) Z 1 30 30 0", true},
		{"a plugin", "31 (check_ssh) Z 1 31 1 0", false},
		{"still running", "31 (sleep) S 1 30 30 0", false},
		{"the child of another process", "31 (sleep) Z 30 30 30 0", false},
		{"gone while it was read", "", false},
	} {
		if got := isDeadOrphan(c.stat, 1); got != c.want {
			t.Errorf("%s: %v, want %v", c.name, got, c.want)
		}
	}
}
