package proof

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

const (
	// maxChecks bounds the checks that are remembered. Only years of changing names reach it, and then the node learns anew.
	maxChecks = 1 << 17
	// neededSlack is how late the next run of a check may be, before the node assumes that it was removed.
	neededSlack = 2 * time.Minute
)

// Learn records what a try says about where its check is. Call it for every try, before Judge.
func (s *State) Learn(t Try) {
	if t.Probe != nil && t.Probe.Address.IsValid() {
		s.Resolved(t.Check, t.Probe.Address)
		if t.Vote == events.Up && s.public[t.Check] {
			s.learnPeer(t.Probe)
		}
	} else {
		s.learnHost(t)
	}
	_, isAsked := s.names[t.Check]
	if until := t.Ended.Add(t.Interval + neededSlack); until.After(s.neededUntil) && (isAsked && !s.answered || s.IsOutside(t.Check)) {
		s.neededUntil = until
		s.neededFor = until.Sub(t.Ended)
	}
}

func (s *State) learnPeer(p *events.Probe) {
	before := s.peers
	s.peers.add(p)
	if s.peers.knowFar != before.knowFar || len(s.peers.near) != len(before.near) {
		s.changes++
	}
}

// learnHost is Learn for a plugin that doesn't say which address it has used. The host's name is looked up once, and again after a failure.
func (s *State) learnHost(t Try) {
	_, isKnown := s.public[t.Check]
	host := events.WithoutPort(cmp.Or(t.Address, t.Host))
	if a, err := netip.ParseAddr(host); err == nil {
		s.Resolved(t.Check, a)
	} else if !isKnown || t.Vote == events.Down {
		s.names[t.Check] = host
	}
}

// TakeNames returns some checks whose hosts are to be looked up. Pass the answers to Resolved.
func (s *State) TakeNames(most int) map[events.Check]string {
	if !s.answered || s.resolver.isLost() {
		return nil
	}
	taken := map[events.Check]string{}
	for c, host := range s.names {
		if len(taken) == most {
			break
		}
		taken[c] = host
		delete(s.names, c)
	}
	return taken
}

// Resolved records the address of a check. The zero address says that its host has none.
func (s *State) Resolved(c events.Check, a netip.Addr) {
	if len(s.public) >= maxChecks {
		clear(s.public)
	}
	isPublic := s.isPublic(a)
	if isPublic != s.public[c] {
		s.changes++
	}
	s.public[c] = isPublic
}

// Unresolved records that the lookup of a check's host has failed. The check stays where it was, and a new one is inside.
func (s *State) Unresolved(c events.Check) {
	if _, isKnown := s.public[c]; !isKnown {
		s.Resolved(c, netip.Addr{})
	}
}

// IsOutside reports whether a check needs the uplink.
func (s *State) IsOutside(c events.Check) bool {
	if s.public[c] {
		return true
	}
	parents := s.parents(c.Host)
	return len(parents) > 0 && !slices.ContainsFunc(parents, func(p events.Check) bool { return !s.IsOutside(p) })
}

// Memory is what a node must know after a restart. If it is offline then, it can't learn that again.
type Memory struct {
	Answered bool           `json:"answered"`
	Offline  bool           `json:"offline,omitempty"`
	Public   []events.Check `json:"public,omitempty"`

	Near     []netip.AddrPort `json:"near,omitempty"`      // a router that has just started may be slow, and would seem far
	KnowsFar bool             `json:"knows_far,omitempty"` // an address has answered that is too far away to be the router's own

	NeededFor time.Duration `json:"needed_for_ns"` // within this time, one of these checks runs again
}

// Changes returns a higher number whenever Memory is worth storing again.
func (s *State) Changes() int { return s.changes }

// Memory returns what to pass to New after a restart.
func (s *State) Memory() Memory {
	public := slices.DeleteFunc(slices.Collect(maps.Keys(s.public)), func(c events.Check) bool { return !s.public[c] })
	return Memory{
		Answered: s.answered, Offline: s.internet.isLost(), Public: public,
		Near: slices.Clone(s.peers.near), KnowsFar: s.peers.knowFar, NeededFor: s.neededFor,
	}
}
