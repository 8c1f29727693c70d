// Package server says which checks share a server: those whose connections go to one address. If that server dies, they share an extra run
// and their notifications, as the checks of one host do. It is pure.
package server

import (
	"net/netip"
	"slices"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Dead returns the addresses to which the nodes couldn't connect when they opened an outage, sorted. It returns none if one of the DOWN votes
// got further: a 503 from one site of a CDN says nothing about the others.
func Dead(opened *events.Outage) (all []netip.Addr) {
	for _, v := range opened.Votes {
		if v.Vote != events.Down {
			continue
		}
		if v.Probe == nil || v.Probe.Failed != events.PhaseConnect || !v.Probe.Address.IsValid() {
			return nil
		}
		all = append(all, v.Probe.Address)
		all = append(all, v.Probe.Named...)
	}
	slices.SortFunc(all, netip.Addr.Compare)
	return slices.Compact(all)
}

// Index has one address for each of some checks. The zero value has none.
type Index struct {
	addresses map[events.Check]netip.Addr
	checks    map[netip.Addr][]events.Check // sorted, and never empty
}

// Set replaces the address of a check. The zero address removes the check.
func (x *Index) Set(c events.Check, address netip.Addr) {
	old := x.addresses[c]
	if old == address {
		return
	}
	if x.addresses == nil {
		x.addresses = map[events.Check]netip.Addr{}
		x.checks = map[netip.Addr][]events.Check{}
	}
	if i, found := slices.BinarySearchFunc(x.checks[old], c, events.Check.Compare); found {
		x.checks[old] = slices.Delete(x.checks[old], i, i+1)
	}
	if len(x.checks[old]) == 0 {
		delete(x.checks, old)
	}
	if !address.IsValid() {
		delete(x.addresses, c)
		return
	}
	x.addresses[c] = address
	i, _ := slices.BinarySearchFunc(x.checks[address], c, events.Check.Compare)
	x.checks[address] = slices.Insert(x.checks[address], i, c)
}

// Of returns the address of a check; the zero address if it has none.
func (x *Index) Of(c events.Check) netip.Addr { return x.addresses[c] }

// Len returns how many checks have an address.
func (x *Index) Len() int { return len(x.addresses) }

// Checks returns those with this address, sorted. The caller must not change or keep the list.
func (x *Index) Checks(address netip.Addr) []events.Check { return x.checks[address] }

// Hosts returns the hosts of the checks with this address, sorted, each once.
func (x *Index) Hosts(address netip.Addr) (hosts []string) {
	for _, c := range x.checks[address] {
		hosts = append(hosts, c.Host)
	}
	return slices.Compact(hosts)
}
