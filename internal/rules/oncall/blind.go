package oncall

import (
	"fmt"
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// OfTrouble returns the recipients of a trouble that lists some blind checks, or none: the operators. If nobody is an operator, they are the
// recipients of those checks, except customers.
func OfTrouble(c events.Catalog, blind []events.BlindCheck) []events.Recipient {
	all := OperatorSettings(c)
	if len(all) > 0 {
		return all
	}
	for _, b := range blind {
		for _, r := range c.RecipientSettings(b.Check) {
			isListed := slices.ContainsFunc(all, func(other events.Recipient) bool { return events.SameRecipient(other.Address, r.Address) })
			if !isListed && !ForCustomers(c, &r) {
				all = append(all, r)
			}
		}
	}
	return all
}

// TroubleFor returns a trouble, which may be nil, as somebody reads it. If nobody is an operator, a recipient reads only of her own blind
// checks. Whoever has none stands in for somebody else, and reads of all.
func TroubleFor(c events.Catalog, t *events.Trouble, address string) *events.Trouble {
	if t == nil || len(c.Operators()) > 0 {
		return t
	}
	own := *t
	own.Checks = slices.DeleteFunc(slices.Clone(t.Checks), func(b events.BlindCheck) bool { return !IsNotified(c, b.Check, address) })
	if len(own.Checks) == 0 || len(own.Checks) == len(t.Checks) {
		return t
	}
	own.Total = len(own.Checks)
	own.Reason = fmt.Sprintf("too few nodes can run %s: %s", own.Checks[0].Check, own.Checks[0].Reason)
	return &own
}
