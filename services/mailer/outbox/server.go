package outbox

import (
	"net/netip"
	"slices"

	"github.com/dmonitor/dmonitor/internal/mail/letter"
	"github.com/dmonitor/dmonitor/internal/rules/cover"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/mailer/batch"
	"github.com/dmonitor/dmonitor/services/mailer/quiet"
)

// If connections to an address fail, the hosts there share their messages as the checks of one host do (host.go). Their records still
// name their own hosts: each mailer finds out which of them belong together.

// holdForServer is holdForHost for a notice whose host shares a dead server with others. Without it, fourteen names would be a storm, with a
// message after each pause. A storm that has begun gathers new outages anyway. Recoveries still wait for each other: the message about all
// hosts begins a storm, and a server that reboots may be back in its first pause.
func (s *State) holdForServer(p *parcel) bool {
	r := p.rows[0]
	check := r.story.topic.check
	address := s.book.ServerOf(check)
	if len(p.rows) > 1 || r.hand.claims() || !address.IsValid() {
		return false
	}
	storm := s.storms[s.stormOf(r)]
	if r.role() != ends && storm != nil && !storm.Until(s.Timing.Storm, s.now).IsZero() {
		return false
	}
	var neighbours []batch.Sibling
	for _, x := range s.outagesOfServer(address, r.to) {
		if x.Check.Host != check.Host {
			neighbours = append(neighbours, batch.Sibling(x))
		}
	}
	return len(neighbours) > 0 && s.holdForHost(p, neighbours)
}

// outagesOfServer returns the latest outages at an address of which a recipient is notified. One that its parents may suppress counts only
// if she has its notice: the parent's own notice must not wait for a message that never comes.
func (s *State) outagesOfServer(address netip.Addr, recipient string) []quiet.HostOutage {
	return slices.DeleteFunc(s.book.OfServer(address), func(x quiet.HostOutage) bool {
		mayBeSuppressed := len(s.book.Parents(x.Check)) > 0 && s.firstNoticeOf(batch.Sibling(x), recipient) == nil
		return mayBeSuppressed || !s.mayGet(x.Check, recipient)
	})
}

// hostGroupOf returns the key of the group in which a row waits for its host. That is the group of another host of its server, if one waits.
func (s *State) hostGroupOf(r *row, host string) groupKey {
	for _, one := range slices.Concat([]string{host}, s.book.HostsOn(s.book.ServerOf(r.story.topic.check))) {
		if key := (groupKey{recipient: r.key, host: one}); s.groups[key] != nil {
			return key
		}
	}
	return groupKey{recipient: r.key, host: host}
}

// serverOf is hostOf for notices about several hosts; nil unless they share a dead server. That has the name of the one host that is pinged
// there, or else its address. A customer isn't notified of that ping, so she doesn't learn the name.
func (s *State) serverOf(items []letter.Item) *letter.Host {
	recipient := items[0].Recipient
	address := s.book.ServerOf(items[0].Outage.Check)
	hosts := s.book.HostsOn(address)
	isElsewhere := func(i letter.Item) bool { return s.book.ServerOf(i.Outage.Check) != address }
	if len(hosts) == 0 || slices.ContainsFunc(items, isElsewhere) {
		return nil
	}
	h := &letter.Host{Name: address.String(), IsServer: true}
	pinged := slices.DeleteFunc(hosts, func(host string) bool {
		ping := events.Check{Host: host, Test: cover.PingTest}
		_, configured := s.catalog.Checks[ping]
		return !configured || !s.mayGet(ping, recipient)
	})
	if len(pinged) == 1 {
		h.Name = pinged[0]
	}
	for _, x := range s.outagesOfServer(address, recipient) {
		if x.Closed.IsZero() {
			h.Down = append(h.Down, letter.HostOutage{
				Host: x.Check.Host, Test: x.Check.Test, Outage: x.Outage, Opened: x.Opened, Acknowledged: s.book.IsAcknowledged(x.Check, x.Outage),
			})
		}
	}
	return h
}
