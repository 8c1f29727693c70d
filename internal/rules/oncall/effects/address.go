package effects

import (
	"slices"

	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// Address returns where somebody is notified of a change of her turns. If a rota names her phone, that is her first quiet step, as for
// person/NAME. A person whose file is gone stays person/NAME.
func Address(c *events.Catalog, recipient string) string {
	if oncall.Rings(recipient) {
		recipient = c.Whose(recipient)
	}
	return oncall.Plain(*c, recipient)
}

// Addresses returns where somebody is notified who gains time on call. She must hear of it although a service is broken, and mailers don't
// know of each other's failures in time. So besides Address, it goes to a step of hers by another channel: her first mail address, or else
// her first step that is neither a phone, an incident manager nor a machine.
func Addresses(c *events.Catalog, recipient string) []string {
	first := Address(c, recipient)
	p, _ := c.PersonOf(c.Whose(recipient))
	var others []string
	for _, s := range p.Steps {
		isQuiet := !oncall.Rings(s.To) && !oncall.IsPhone(s.To)
		if isQuiet && !oncall.IsMachine(s.To) && channelOf(s.To) != channelOf(first) {
			others = append(others, s.To)
		}
	}
	if len(others) == 0 {
		return []string{first}
	}
	mail := slices.IndexFunc(others, func(to string) bool { return channelOf(to) == "" })
	return []string{first, others[max(mail, 0)]}
}

// channelOf returns the channel of an address; empty for mail.
func channelOf(address string) string {
	channel, _ := events.ChannelOf(address)
	return channel
}

// Unaware returns a warning for each person who gains time on call by the effects of an edit, and has only steps that ring a phone. An edit
// rings no phone, so a colleague has to tell her.
func (c Comparison) Unaware(all []Effect) (warnings []string) {
	var people []string
	for _, e := range all {
		for _, p := range c.without(e.Is, e.Was) {
			if e.Rota != "" && oncall.Rings(Address(c.After, p)) && !c.Has(people, p) {
				people = append(people, p)
				name := oncall.Names([]string{p})
				warnings = append(warnings, name+" gets time on call, and isn't notified of that, because an edit rings no phone; tell "+name+" yourself")
			}
		}
	}
	return warnings
}
