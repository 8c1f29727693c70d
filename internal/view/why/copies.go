package why

import (
	"slices"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/delivery"
	"github.com/dmonitor/dmonitor/internal/rules/oncall/trait"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// onlyCopies says that the messages which were accepted don't make up for the calls; empty if they do, or if the outage is dealt with. A
// command can't read a call's encrypted settings, so the sentence names the exception.
func (m *incident) onlyCopies() string {
	sent := m.sendings(events.Sent)
	rings := func(d events.Delivery) bool { return trait.OfRecipient(d.Recipient).Rings }
	if _, over := m.lasted(); over != "" || len(sent) == 0 || slices.ContainsFunc(sent, rings) {
		return ""
	}
	isCallWithKey := func(d events.Delivery) bool {
		return delivery.IsCall(&d) && m.Catalog.Recipient(d.Recipient).Sealed != ""
	}
	if !slices.ContainsFunc(m.sendings(events.Failed), isCallWithKey) {
		return ""
	}
	return `if every call is missed, other messages don't count, and the outage becomes UNHEARD until somebody acknowledges it (not with "answers: no")`
}
