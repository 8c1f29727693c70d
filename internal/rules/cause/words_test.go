package cause_test

import (
	"slices"
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func wantLines(t *testing.T, s story, want ...string) {
	t.Helper()
	if w := s.locate().Where; w == nil || !slices.Equal(w.Evidence, want) {
		t.Errorf("%s: got %+v, want %q", s.name, w, want)
	}
}

func TestAnAnswerFromTheBackgroundIsInThePast(t *testing.T) {
	wantLines(t, story{votes: both(answer, events.FaultWrong, attempt(second, "", ""))},
		"fra and nyc get an unexpected answer from 192.0.2.7 on port 443.",
		"fra and nyc got the expected answer from 192.0.2.8 when it was last tried.")
}
