package oncall

import (
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Named returns the recipients that get outages: by their files in alert.d, or because a check or a sender of alerts lists them. They are
// sorted, and each is there once.
func Named(c *events.Catalog) []string {
	var all []string
	seen := map[string]bool{}
	add := func(recipients ...string) {
		for _, r := range recipients {
			if !seen[r] {
				seen[r] = true
				all = append(all, r)
			}
		}
	}
	for _, r := range c.Recipients {
		if r.Operator || !slices.Contains(r.Hosts, "off") {
			add(r.Address)
		}
	}
	for _, d := range c.Checks {
		add(d.Recipients...)
		add(d.Channels...)
	}
	for _, in := range c.Inbound {
		add(in.Everybody()...)
	}
	slices.Sort(all) // Of two spellings, always the same one stays.
	return Once(all)
}

// UsedRotas returns the names of the rotas that get outages, also as somebody's else or by a mention, in lower case.
// A turn in another rota wakes nobody.
func UsedRotas(c *events.Catalog) (names []string) {
	if len(c.Rotas) == 0 {
		return nil
	}
	recipients := Named(c)
	for _, r := range c.Recipients {
		recipients = append(recipients, r.Else...)
		recipients = append(recipients, r.MentionedRotas...)
	}
	for _, r := range recipients {
		name := strings.ToLower(events.RotaOf(r))
		if _, exists := c.Rotas[name]; exists && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}
