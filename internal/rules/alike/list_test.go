package alike

import (
	"slices"
	"strings"
	"testing"
)

// Each name of a long list is either shown or counted.
func TestALongListCountsTheRest(t *testing.T) {
	t.Parallel()
	want := strings.Repeat("a, ", 18) + "a and 6 more"
	if got := List(slices.Repeat([]string{"a"}, 25)); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
