package source

import (
	"time"

	"github.com/dmonitor/dmonitor/internal/rules/change"
	"github.com/dmonitor/dmonitor/internal/rules/guard"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Loss is what changes if a source is dropped.
type Loss struct {
	change.Changes
	Damage []guard.Damage // why that needs --yes
}

// Without returns what changes without a source that is in force. Its revocations stay.
func (all Inventory) Without(e Entry, now time.Time) Loss {
	before := events.Merge(all.Published())
	after := events.Merge(append(all.Published(e.Name), events.Contribution{Revoked: e.Published.Revoked}))
	return Loss{change.Between(before, after, now), guard.Judge(guard.Change{Before: before, After: after})}
}
