package alike

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAnObstacleNamesTheStatusOnce(t *testing.T) {
	for output, want := range map[string]string{
		"UNKNOWN no key":   "UNKNOWN (no key)",
		"UNKNOWN: no key":  "UNKNOWN (no key)",
		"UNKNOWN - no key": "UNKNOWN (no key)",
		"no key":           "UNKNOWN (no key)",
		"UNKNOWN_HOST a":   "UNKNOWN (UNKNOWN_HOST a)",
		"UNKNOWN":          "UNKNOWN",
		"":                 "UNKNOWN",
	} {
		if got := reported(events.Unknown, output); got != want {
			t.Errorf("%q: %q, want %q", output, got, want)
		}
	}
}
