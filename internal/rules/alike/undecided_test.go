package alike

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func TestAnObstacleNamesTheStatusOnce(t *testing.T) {
	for output, want := range map[string]string{
		"UNKNOWN no key":   "reports UNKNOWN (no key)",
		"UNKNOWN: no key":  "reports UNKNOWN (no key)",
		"UNKNOWN - no key": "reports UNKNOWN (no key)",
		"no key":           "reports UNKNOWN (no key)",
		"UNKNOWN_HOST a":   "reports UNKNOWN (UNKNOWN_HOST a)",
		"UNKNOWN":          "reports UNKNOWN",
		"":                 "reports UNKNOWN",
	} {
		if got := Reports(events.Unknown, output); got != want {
			t.Errorf("%q: %q, want %q", output, got, want)
		}
	}
}
