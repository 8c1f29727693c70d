package setting

import (
	"testing"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// A check's file is in the folder of its host or of its group.
func TestFileOf(t *testing.T) {
	t.Parallel()
	run := events.Run{Host: "www", Test: "ssh"}
	for want, d := range map[string]events.Definition{
		"hosts.d/www/ssh":  {Run: run},
		"groups.d/web/ssh": {Run: run, Group: "web"},
		"":                 {Run: run, From: events.StoreName},
	} {
		if got := FileOf(&d); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
