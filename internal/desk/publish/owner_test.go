package publish

import (
	"testing"

	"github.com/dmonitor/dmonitor/internal/rules/uptime"
	"github.com/dmonitor/dmonitor/internal/store"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Probers share their time between editors, so the configuration says whose each stored check is.
func TestCheckBelongsToWhoChangedItLast(t *testing.T) {
	check := events.Check{Host: "web.test", Test: "ssh"}
	stored := store.Check{Definition: events.Definition{Run: events.Run{Check: check, Plugin: "ssh"}}, Revision: "r", By: "ann"}
	d := events.Merge([]events.Contribution{contribution([]store.Check{stored}, events.Catalog{})}).Checks[check]
	if d.Owner() != "editor:ann" {
		t.Errorf("the owner is %q", d.Owner())
	}
}

// The past outages of a certificate's check don't become downtime when somebody pauses it.
func TestPausedCheckStillWatchesExpiry(t *testing.T) {
	for plugin, want := range map[string]bool{"cert": true, "domain": true, "https": false} {
		check := events.Check{Host: "web.test", Test: "shop"}
		stored := store.Check{Definition: events.Definition{Check: check, Plugin: plugin}, Revision: "r", Pause: &events.Pause{Check: check, By: "ann"}}
		cat := events.Merge([]events.Contribution{contribution([]store.Check{stored}, events.Catalog{})})
		if got := uptime.WatchesExpiry(&cat, check); got != want {
			t.Errorf("a paused check with %s watches an expiry: %t", plugin, got)
		}
	}
}
