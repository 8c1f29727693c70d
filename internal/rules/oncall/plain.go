package oncall

import (
	"slices"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/trait"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Rings reports whether a recipient's channel rings a phone, or opens an incident that does.
func Rings(recipient string) bool { return trait.OfRecipient(recipient).Rings }

// Plain returns where a message to a recipient goes that is about no outage, such as a digest or the news of a swap. For a person, that is
// her first step that rings no phone; if all do, the first that isn't a call; or else her first step. Any other recipient is returned as it is.
func Plain(c events.Catalog, recipient string) string {
	p, ok := c.PersonOf(recipient)
	if !ok {
		return recipient
	}
	i := slices.IndexFunc(p.Steps, func(s events.PersonStep) bool { return !Rings(s.To) })
	if i < 0 {
		i = slices.IndexFunc(p.Steps, func(s events.PersonStep) bool { return !isCall(s.To) })
	}
	return p.Steps[max(i, 0)].To
}
