package customer

import (
	"testing"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestFailingComponentsMakeTwoMailsAMinuteAtMost(t *testing.T) {
	t.Parallel()
	m := maker{words: WordsOf(&events.StatusPage{})}
	var s story
	for i, quiet := range []bool{false, false, true, true} {
		m.detected(&s, &part{}, time.Unix(1e9+int64(i), 0))
		s.Entries[i].found = nil // It is stored.
		if s.Entries[i].Quiet != quiet {
			t.Errorf("entry %d is quiet: %t", i+1, !quiet)
		}
	}
}
