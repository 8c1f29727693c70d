package publish

import (
	"testing"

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
