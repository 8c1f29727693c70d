package events

import (
	"net/netip"
	"strings"
)

const (
	// AddressPrefix begins the line of a result's details with the address that the plugin used.
	AddressPrefix = "address: "
	// maxVoteAddress is the most bytes that the addresses of one vote may have.
	maxVoteAddress = 256
)

// Address returns the address that the plugin reached, or those that it tried, separated by ", ". It is empty unless the first line of
// the details that begins with AddressPrefix has addresses and nothing else.
func (r *Result) Address() string {
	for line := range strings.Lines(r.Detail) {
		list, ok := strings.CutPrefix(line, AddressPrefix)
		if !ok {
			continue
		}
		if list = strings.TrimSpace(list); len(list) > maxVoteAddress {
			return ""
		}
		for one := range strings.SplitSeq(list, ", ") {
			if a, err := netip.ParseAddr(one); err != nil || a.Zone() != "" { // A zone can be any text.
				return ""
			}
		}
		return strings.Clone(list) // so that the details can be freed
	}
	return ""
}
