package setup

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestErrorsOfOlderPrograms(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]Cause{
		"dmonitor: no node has the file people.d/ann\nhint: create it":                           NoPerson,
		"dmonitor: forget node fra: it has no stored configuration":                              NothingToForget,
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

func TestTooSoon(t *testing.T) {
	t.Parallel()
	for row, want := range map[events.TrialRow]bool{
		{Failure: "nonsense", TooSoon: true}:                                  true,
		{Failure: "not tried: this node sends a recipient one test in 1 min"}: true,
		{Failure: "not tried: the others took too long"}:                      false,
	} {
		if isTooSoon(row) != want {
			t.Errorf("%+v: want %v", row, want)
		}
	}
}
