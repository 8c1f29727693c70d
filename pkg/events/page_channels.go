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
	isIt := func(r string) bool { return SameRecipient(r, recipient) }
	return slices.ContainsFunc(c.Pages, func(p StatusPage) bool { return slices.ContainsFunc(p.Recipients, isIt) })
}

// limitPageChannels treats the channels of status pages as if their files said "hosts: off", unless the files say what they get. Customers
// read these channels. If no other operator would remain, they are the team's own, and stay as they are. Recipients and Pages must be there.
//
// A mail address needs no file to follow a page. So if it has one, that file asks for outages.
func (c *Catalog) limitPageChannels(sorted []Contribution) {
	var limited []*Recipient
	for i := range c.Recipients {
		r := &c.Recipients[i]
		if !r.GetsAllByDefault() || !IsChannel(r.Address) || !c.FollowsPage(r.Address) {
			continue
		}
		if r.OperatorBy == "" && anyCopyNamesOperator(sorted, r.Address) { // The copy of an older node is in force, and can't tell.
			r.OperatorBy = OperatorByFile
			continue
		}
		limited = append(limited, r)
	}
	if len(limited) == len(c.Operators()) {
		return
	}
	for _, r := range limited {
		r.Hosts = []string{"off"}
		r.Operator = false
		r.OperatorBy = ""
	}
}

// anyCopyNamesOperator reports whether a source has a channel's file with "operator: true".
func anyCopyNamesOperator(sorted []Contribution, channel string) bool {
	namesIt := func(r Recipient) bool { return r.OperatorBy == OperatorByFile && SameRecipient(r.Address, channel) }
	return slices.ContainsFunc(sorted, func(c Contribution) bool { return slices.ContainsFunc(c.AllRecipients(), namesIt) })
}
