package oncall

import (
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Reader returns who reads what goes to an address: the name of the person whose step it is. If it is the step of nobody or of several
// people, or is also notified as itself, others may read it, and Reader returns the address.
func Reader(c events.Catalog, address string) string {
	owners, file := Owners(c, address), c.Recipient(address)
	if len(owners) != 1 || !file.Edited.IsZero() && !slices.Contains(file.Hosts, "off") {
		return address
	}
	return events.PersonName(owners[0])
}

// MayReach reports whether a recipient may stand for an address or a person: it is the same, a rota that has it, or a person whose step
// it is, also in a rota.
func MayReach(c events.Catalog, recipient, address string) bool {
	names := func(one string) bool {
		return events.SameRecipient(recipient, one) || MayBeOnCall(c, recipient, one)
	}
	if names(address) {
		return true
	}
	return events.RotaOf(recipient)+events.PersonName(recipient) != "" && slices.ContainsFunc(Owners(c, address), names)
}

// Replaces reports whether the people of a step are notified because its recipient is a person who is away, or an address of hers.
func Replaces(s *Step) bool {
	name := events.PersonName(s.Recipient.Address)
	ownStep := name != "" && name == s.Name
	itself := func(to string) bool { return events.SameRecipient(to, s.Recipient.Address) }
	return events.RotaOf(s.Recipient.Address) == "" && !ownStep && !slices.ContainsFunc(s.To, itself)
}
