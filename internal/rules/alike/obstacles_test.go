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

func TestNodesWithOneObstacleShareIt(t *testing.T) {
	t.Parallel()
	got := Obstacles([]events.Obstacle{
		{Node: "fra", Code: events.ObstacleNoPlugin, Plugin: "x"},
		{Node: "home", Code: events.ObstacleDown},
		{Node: "nyc", Code: events.ObstacleNoPlugin, Plugin: "x"},
		{Node: "rome", Code: events.ObstacleNoPlugin, Plugin: "x", Output: "no sockets\nmore"},
		{Node: "sgp", Code: "of a newer release"},
	})
	const want = "fra and nyc have no check_x they can run; home is down; rome has no check_x it can run (no sockets); sgp can't judge it"
	if got != want {
		t.Errorf("got %q", got)
	}
}
