package plugins

import (
	"net/netip"
	"slices"
	"strings"
)

// addressPrefix begins the line of detail from which dmonitor learns which address a node used.
const addressPrefix = "address: "

// reach is the result of a run's first attempt to reach its target.
type reach struct {
	addrs    []netip.Addr // the one that answered, or all that were tried in vain
	answered bool
}

// noteReach stores the first attempt to reach the target. Other hosts, such as those of redirects, don't count.
func noteReach[T any](c *call, host string, won *attempt[T], failed []attempt[T]) {
	if !c.isTarget(host) {
		return
	}
	r := &reach{answered: won != nil}
	if won != nil {
		failed = []attempt[T]{*won}
	}
	for _, a := range failed {
		r.addrs = append(r.addrs, a.addr)
	}
	slices.SortFunc(r.addrs, netip.Addr.Compare)
	c.reach.CompareAndSwap(nil, r)
}

// withAddress adds the address that the run used to its details, unless the target is an address, which is the same for all nodes.
func (c *call) withAddress(o outcome) outcome {
	r := c.reach.Load()
	if r == nil || len(r.addrs) == 0 || slices.ContainsFunc(o.detail, isAddressLine) {
		return o
	}
	if _, err := netip.ParseAddr(c.targetName()); err != nil {
		o.detail = append([]string{addressLine(r.addrs)}, o.detail...)
	}
	return o
}

func addressLine(addrs []netip.Addr) string {
	var all []string
	for _, a := range addrs {
		all = append(all, a.String())
	}
	return addressPrefix + strings.Join(all, ", ")
}

func isAddressLine(line string) bool { return strings.HasPrefix(line, addressPrefix) }
