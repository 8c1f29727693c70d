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

// PingTest is the test by which a host counts as up or down, if it has it.
const PingTest = "ping"

// Parents lists the checks of a host's parents: the host can't be reached while all of them are down. The list is empty if the host has no
// parents, if one of them isn't checked, or if one of them is itself behind the host.
func Parents(catalog *events.Catalog, host string, checksOf func(host string) []events.Check) (all []events.Check) {
	for _, p := range catalog.Hosts[host].Parents {
		name, test, isCheck := strings.Cut(p, "/")
		if leadsTo(catalog, name, host) {
			return nil // In a circle each would silence the other, and another route may be up.
		}
		if !isCheck {
			test = PingTest
		}
		var found []events.Check
		one := events.Check{Host: name, Test: test}
		if _, ok := catalog.Checks[one]; ok {
			found = []events.Check{one}
		} else if !isCheck {
			found = slices.DeleteFunc(slices.Clone(checksOf(name)), func(c events.Check) bool { return AsksRegistry(catalog.Checks[c].Run) })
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

// Audience is the recipients of a check that has parents, as configured.
type Audience struct {
	Spared []string // they are also recipients of one of the parents, which therefore suppress the check's outages for them
	Others []string // they are notified even while the parents are down
}

// SparesNobody reports whether the check has recipients, and the parents suppress its outages for none of them.
func (a Audience) SparesNobody() bool { return len(a.Spared) == 0 && len(a.Others) > 0 }

// HaveRecipientsOf reports whether each recipient of a check is also a recipient of one of its parents.
func HaveRecipientsOf(catalog *events.Catalog, c events.Check, parents []events.Check) bool {
	return len(AudienceOf(catalog, c, parents).Others) == 0
}

// AudienceOf divides the recipients of a check.
func AudienceOf(catalog *events.Catalog, c events.Check, parents []events.Check) (a Audience) {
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
	for _, to := range recipientsOf(c) {
		if told[strings.ToLower(to)] {
			a.Spared = append(a.Spared, to)
		} else {
			a.Others = append(a.Others, to)
		}
	}
	return a
}
