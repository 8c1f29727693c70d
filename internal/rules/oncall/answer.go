package oncall

import (
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/oncall/trait"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// ViewersMayNot is the reply to an answer that Answerable refuses.
const ViewersMayNot = "You have the role viewer, so you can't acknowledge this outage."

// Answerable returns a function that reports whether an address may acknowledge an outage by a link, a reply or a key. Everybody may, except
// customers and those whose files say "role: viewer". They may only if the outage reaches them through a rota.
func Answerable(c events.Catalog, address string) func(*events.Outage) bool {
	if !onlyViewersRead(c, address) {
		return func(*events.Outage) bool { return true }
	}
	return func(o *events.Outage) bool {
		known := c
		if o.Alert != nil {
			known.Alerts = map[events.Check]events.Reported{o.Check: {Alert: *o.Alert, By: o.ReportedBy}}
		}
		return reachesByRota(known, address, o.Check)
	}
}

// onlyViewersRead reports whether an address belongs to people, as a step or as a login, and all of them are customers or named viewers.
func onlyViewersRead(c events.Catalog, address string) bool {
	isTeamChat := trait.OfRecipient(address).Shared && c.Recipient(address).Operator
	if isTeamChat { // The team keeps its buttons if a viewer lists the chat among her steps.
		return false
	}
	isIt := func(s events.PersonStep) bool { return events.SameRecipient(s.To, address) }
	hasOwner := false
	for i := range c.Logins.People {
		p := &c.Logins.People[i]
		if !slices.ContainsFunc(p.Steps, isIt) && !strings.EqualFold(p.Login, address) {
			continue
		}
		if !p.NamedViewer && !p.IsCustomer() {
			return false
		}
		hasOwner = true
	}
	return hasOwner
}

// reachesByRota reports whether the outages of a check reach an address through a rota. It doesn't ask whose turn it is, so that a link
// still works after a hand-over.
func reachesByRota(c events.Catalog, address string, check events.Check) bool {
	isNamed := false
	for _, r := range Recipients(c, check) {
		if !MayReach(c, r.Address, address) {
			continue
		}
		if events.RotaOf(r.Address) != "" {
			return true
		}
		isNamed = true
	}
	// If no recipient stands for her, she was notified instead of somebody else. Any of her rotas may have been that fallback.
	return !isNamed && isInRota(c, address)
}

func isInRota(c events.Catalog, address string) bool {
	for name := range c.Rotas {
		if MayReach(c, events.RotaChannel+"/"+name, address) {
			return true
		}
	}
	return false
}
