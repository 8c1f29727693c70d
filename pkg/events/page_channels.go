package events

import "slices"

// OperatorBy says why a channel without hosts and tests is an operator. It is empty for all other recipients, and in the contributions of
// nodes before format 10.
type OperatorBy string

// The reasons.
const (
	OperatorByDefault OperatorBy = "default" // its file doesn't say what it gets
	OperatorByFile    OperatorBy = "file"    // its file says "operator: true"
)

// IsChannel reports whether a recipient is CHANNEL/NAME, and neither a rota nor a person.
func IsChannel(recipient string) bool {
	channel, _ := ChannelOf(recipient)
	return channel != "" && channel != RotaChannel && channel != PersonChannel
}

// GetsAllByDefault reports whether a recipient gets everything only because its file doesn't say what it gets.
func (r *Recipient) GetsAllByDefault() bool {
	return r.Operator && len(r.Hosts)+len(r.Tests) == 0 && r.OperatorBy != OperatorByFile
}

// FollowsPage reports whether a status page names a recipient.
func (c Catalog) FollowsPage(recipient string) bool {
	return slices.ContainsFunc(c.Pages, func(p StatusPage) bool { return isAmong(p.Recipients, recipient) })
}

// HasLeftPage reports whether no status page names one of PageChannels any more.
func (c Catalog) HasLeftPage(recipient string) bool {
	return isAmong(c.PageChannels, recipient) && !c.FollowsPage(recipient)
}

func isAmong(all []string, recipient string) bool {
	return slices.ContainsFunc(all, func(r string) bool { return SameRecipient(r, recipient) })
}

// limitPageChannels treats the channels of status pages as if their files said "hosts: off", unless the files say what they get. Customers
// read these channels, also after the page has gone. If no other operator would remain, they are the team's own, and stay as they are.
// Recipients and Pages must be there.
//
// A mail address needs no file to follow a page. So if it has one, that file asks for outages.
func (c *Catalog) limitPageChannels(sorted []Contribution) {
	var remembered []string
	for i := range sorted {
		remembered = append(remembered, sorted[i].PageChannels...)
	}
	var limited []*Recipient
	for i := range c.Recipients {
		r := &c.Recipients[i]
		if !r.GetsAllByDefault() || !IsChannel(r.Address) || !c.FollowsPage(r.Address) && !isAmong(remembered, r.Address) {
			continue
		}
		if r.OperatorBy == "" {
			r.OperatorBy = operatorByOfCopies(sorted, r.Address)
		}
		if r.OperatorBy == OperatorByDefault { // While nothing tells, it may be the team's, and must not lose its outages.
			limited = append(limited, r)
		}
	}
	hasTeam := len(limited) < len(c.Operators())
	for _, r := range limited {
		if hasTeam || isAmong(remembered, r.Address) {
			c.PageChannels = append(c.PageChannels, r.Address)
		}
		if hasTeam {
			r.Hosts = []string{"off"}
			r.Operator = false
			r.OperatorBy = ""
		}
	}
}

// operatorByOfCopies returns what other copies of a channel's file say, when the copy in force was stored before format 10. "operator: true" wins.
func operatorByOfCopies(sorted []Contribution, channel string) (by OperatorBy) {
	for i := range sorted {
		for _, r := range sorted[i].AllRecipients() {
			if r.OperatorBy != "" && by != OperatorByFile && SameRecipient(r.Address, channel) {
				by = r.OperatorBy
			}
		}
	}
	return by
}
