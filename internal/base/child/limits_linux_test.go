package child

import "testing"

// TestContainersShowOnlyTheirProcesses: only the first pid namespace shows every process of the machine.
func TestContainersShowOnlyTheirProcesses(t *testing.T) {
	for space, want := range map[string]bool{"pid:[4026531836]": true, "pid:[4026532193]": false, "": false} {
		if seesAll(space) != want {
			t.Errorf("%q: want %v", space, want)
		}
	}
}
