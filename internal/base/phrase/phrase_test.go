package phrase

import (
	"strings"
	"testing"
)

func TestLists(t *testing.T) {
	for names, want := range map[string][3]string{
		"":        {"", "", ""},
		"a":       {"a", "a", "a"},
		"a b":     {"a and b", "a and b", "a, b"},
		"a b c":   {"a, b and c", "a, b and c", "a, b, c"},
		"a b c d": {"a, b, c and d", "a, b and 2 more", "a, b, c and 1 more"},
	} {
		all := strings.Fields(names)
		if got := [3]string{List(all), ShortList(all, 3), Few(all, 3)}; got != want {
			t.Errorf("%q: got %q, want %q", names, got, want)
		}
	}
}
