package setup

import (
	"slices"
	"testing"
)

func TestErrorsOfOlderPrograms(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]Cause{
		"dmonitor: no node has the file people.d/ann\nhint: create it":                       NoPerson,
		"dmonitor: forget node fra: it has no stored configuration":                          NothingToForget,
		"dmonitor: forget node fra: it is up, and would publish its configuration again at once": "",
	} {
		if got := causeOf(newScriptError(text)); got != want {
			t.Errorf("%q: the cause is %q, want %q", text, got, want)
		}
	}
}

func TestNoteOfOlderPrograms(t *testing.T) {
	t.Parallel()
	var shown []string
	s := Setup{o: Options{Progress: func(line string) { shown = append(shown, line) }}}
	s.relay("Restored fra.\nnote: the folder has another nodes.txt, which stays\n")
	if !slices.Equal(shown, []string{"  Restored fra."}) {
		t.Errorf("shown: %q", shown)
	}
}
