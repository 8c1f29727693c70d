package events

import (
	"cmp"
	"slices"
	"strings"
)

// RecipientsOf returns the recipients notified about a check, sorted, each once whatever its case. If the check names its own
// recipients, only they are notified, and if it says none, nobody is. Otherwise, and for a check that is no longer configured, alert.d decides.
func (c Catalog) RecipientsOf(check Check) []string {
	d, _ := c.Definition(check)
	if d.NoRecipients {
		return nil
	}
	if len(d.Recipients) > 0 {
		seen := map[string]bool{}
		return slices.DeleteFunc(slices.Sorted(slices.Values(d.Recipients)), func(r string) bool {
			twice := seen[fold(r)]
			seen[fold(r)] = true
			return twice
		})
	}
	var out []string
	for _, r := range c.Recipients {
		if r.Wants(check) {
			out = append(out, r.Address)
		}
	}
	return out
}

// RecipientSettings returns what the files in alert.d say about the recipients of a check, in the order of RecipientsOf. One without a file
// has only its address.
func (c Catalog) RecipientSettings(check Check) (all []Recipient) {
	d, _ := c.Definition(check)
	if d.NoRecipients {
		return nil
	}
	if len(d.Recipients) == 0 {
		wanting := make([]int, 0, 16) // A recipient is large, and a storm asks this very often: the list is allocated once.
		for i := range c.Recipients {
			if c.Recipients[i].Wants(check) {
				wanting = append(wanting, i)
			}
		}
		all = slices.Grow(all, len(wanting))
		for _, i := range wanting {
			all = append(all, c.Recipients[i])
		}
		return all
	}
	for _, address := range c.RecipientsOf(check) {
		all = append(all, c.Recipient(address))
	}
	return all
}

// Recipient returns what the file of a recipient says. Without a file, it has only the address.
func (c Catalog) Recipient(address string) Recipient {
	if i, ok := slices.BinarySearchFunc(c.Recipients, address, func(r Recipient, a string) int { return strings.Compare(r.Address, a) }); ok {
		return c.Recipients[i]
	}
	if i := slices.IndexFunc(c.Recipients, func(r Recipient) bool { return SameRecipient(r.Address, address) }); i >= 0 {
		return c.Recipients[i]
	}
	return Recipient{Address: address}
}

// Operators returns the recipients notified about problems of dmonitor itself, sorted.
func (c Catalog) Operators() []string {
	var out []string
	for _, r := range c.Recipients {
		if r.Operator {
			out = append(out, r.Address)
		}
	}
	return out
}

// Everybody returns all addresses and channels that may be notified: the recipients in alert.d and those of checks and alerts, instead of each rota
// those in it, and instead of people their steps. They are sorted, each once whatever its case.
func (c Catalog) Everybody() (all []string) {
	add := func(recipients ...string) {
		for _, r := range recipients {
			if name := RotaOf(r); name != "" {
				rota := c.Rotas[fold(name)]
				all = append(all, rota.Everybody()...)
			} else {
				all = append(all, r)
			}
		}
	}
	for _, r := range c.Recipients {
		add(r.Address)
		add(r.Else...)
	}
	for _, d := range c.Checks {
		add(d.Recipients...)
	}
	for _, a := range c.Alerts {
		add(a.Recipients...)
	}
	for _, i := range c.Inbound {
		add(i.Everybody()...)
	}
	all = slices.DeleteFunc(all, func(r string) bool { _, is := c.PersonOf(r); return is })
	for _, p := range c.Logins.People { // Anybody who has steps may take a turn.
		for _, s := range p.Steps {
			all = append(all, s.To)
		}
	}
	slices.SortStableFunc(all, func(a, b string) int { return cmp.Compare(fold(a), fold(b)) })
	return slices.CompactFunc(all, SameRecipient)
}
