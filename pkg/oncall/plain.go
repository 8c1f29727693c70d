package oncall

import (
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// callChannel rings a phone for outages, and says nothing else.
const callChannel = "call"

// Rings reports whether a recipient's channel rings a phone, or opens an incident that does. A test of the channels compares this list with
// their table.
func Rings(recipient string) bool {
	channel, _ := events.ChannelOf(recipient)
	return slices.Contains([]string{callChannel, "pagerduty", "goalert"}, channel)
}

// Plain returns where a message to a recipient goes that is about no outage, such as a digest or the news of a swap. For a person, that is
// her first step that rings no phone; if all do, the first that isn't a call; or else her first step. Any other recipient is returned as it is.
func Plain(c events.Catalog, recipient string) string {
	p, ok := c.PersonOf(recipient)
	if !ok {
		return recipient
	}
	i := slices.IndexFunc(p.Steps, func(s events.PersonStep) bool { return !Rings(s.To) })
	if i < 0 {
		i = slices.IndexFunc(p.Steps, func(s events.PersonStep) bool {
			channel, _ := events.ChannelOf(s.To)
			return channel != callChannel
		})
	}
	return p.Steps[max(i, 0)].To
}
