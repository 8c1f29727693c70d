// Package cover says when a check is not expected to work: behind which parents it is, and when the job of a heartbeat check is excused.
// It also says how long an outage waits because of `for`. It is pure.
package cover

import (
	"maps"
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// pingTest is the test by which a host counts as up or down, if it has it.
const pingTest = "ping"

// Parents lists the checks of a host's parents: the host can't be reached while all of them are down. The list is empty if the host has no
// parents, if one of them isn't checked, or if one of them is itself behind the host.
func Parents(catalog *events.Catalog, host string, checksOf func(host string) []events.Check) (all []events.Check) {
	for _, p := range catalog.Hosts[host].Parents {
		name, test, isCheck := strings.Cut(p, "/")
		if leadsTo(catalog, name, host) {
			return nil // In a circle each would silence the other, and another route may be up.
		}
		if !isCheck {
			test = pingTest
		}
		var found []events.Check
		one := events.Check{Host: name, Test: test}
		if _, ok := catalog.Checks[one]; ok {
			found = []events.Check{one}
		} else if !isCheck {
			found = checksOf(name)
		}
		if len(found) == 0 {
			return nil
		}
		all = append(all, found...)
	}
	return all
}

// AllParents returns the Parents of each host that names some.
func AllParents(catalog *events.Catalog) map[string][]events.Check {
	var ofHost map[string][]events.Check
	checksOf := func(host string) []events.Check {
		if ofHost == nil { // Most configurations never get here.
			ofHost = map[string][]events.Check{}
			for _, c := range slices.SortedFunc(maps.Keys(catalog.Checks), events.Check.Compare) {
				ofHost[c.Host] = append(ofHost[c.Host], c)
			}
		}
		return ofHost[host]
	}
	all := map[string][]events.Check{}
	for host, file := range catalog.Hosts {
		if len(file.Parents) > 0 {
			all[host] = Parents(catalog, host, checksOf)
		}
	}
	return all
}

// leadsTo reports whether a host is behind another one, directly or through others.
func leadsTo(catalog *events.Catalog, host, by string) bool {
	seen, next := map[string]bool{}, []string{host}
	for len(next) > 0 {
		h := next[len(next)-1]
		next = next[:len(next)-1]
		if h == by {
			return true
		}
		if seen[h] {
			continue
		}
		seen[h] = true
		for _, p := range catalog.Hosts[h].Parents {
			name, _, _ := strings.Cut(p, "/")
			next = append(next, name)
		}
	}
	return false
}

// HaveRecipientsOf reports whether each recipient of a check is also a recipient of one of its parents.
func HaveRecipientsOf(catalog *events.Catalog, c events.Check, parents []events.Check) bool {
	recipientsOf := catalog.RecipientsOf
	if oncall.Orphan(*catalog, c) {
		// A check without recipients goes to the operators, so they have to hear of a parent. For other checks only the files count:
		// until the last node is upgraded, nobody hears of a parent without recipients.
		recipientsOf = func(c events.Check) []string { return oncall.AsConfigured(oncall.Recipients(*catalog, c)) }
	}
	told := map[string]bool{}
	for _, p := range parents {
		for _, to := range recipientsOf(p) {
			told[strings.ToLower(to)] = true
		}
	}
	return !slices.ContainsFunc(recipientsOf(c), func(to string) bool { return !told[strings.ToLower(to)] })
}
