package oncall

import (
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// ringing are the channels that ring a phone, or open an incident that does.
var ringing = []string{"call", "pagerduty", "goalert"}

// Plain returns where a message to a recipient goes that is about no outage, such as a digest or the news of a swap. For a person, that is
// her first step that rings no phone, or her first step if all do. Any other recipient is returned as it is.
func Plain(c events.Catalog, recipient string) string {
	p, ok := c.PersonOf(recipient)
	if !ok {
		return recipient
	}
	quiet := slices.IndexFunc(p.Steps, func(s events.PersonStep) bool {
		channel, _ := events.ChannelOf(s.To)
		return !slices.Contains(ringing, channel)
	})
	return p.Steps[max(quiet, 0)].To
}
