package cause

import (
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/dmonitor/dmonitor/internal/base/moment"
	"github.com/dmonitor/dmonitor/internal/base/phrase"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// move is a change of the name's addresses since the check last worked.
type move struct {
	from, to []netip.Addr // sorted
}

// findMove returns how the name has changed; nil unless it has lost the address that worked for each failing node that can tell.
func (f *facts) findMove() *move {
	var m move
	for _, v := range f.failing {
		m.to = append(m.to, v.Probe.Named...)
		own := f.ownResult(v.Node)
		if !canCompare(v, own) {
			continue
		}
		if f.onlyRotates(v, own) {
			return nil
		}
		m.from = append(m.from, own.Worked)
	}
	m.from = distinct(m.from)
	m.to = distinct(m.to)
	stillNamed := slices.ContainsFunc(m.from, among(m.to))
	failsAtNew := f.all(func(p *events.Probe) bool { return !p.Address.IsValid() || slices.Contains(m.to, p.Address) })
	if len(m.from) == 0 || stillNamed || !failsAtNew {
		return nil
	}
	return &m
}

// canCompare reports whether a failing node knows both the name's addresses now and the one that worked.
func canCompare(v events.NodeVote, own Result) bool {
	return len(v.Probe.Named) > 0 && own.Worked.IsValid()
}

// comparesAddresses reports whether a failing node could notice that the name has moved.
func (f *facts) comparesAddresses() bool {
	return slices.ContainsFunc(f.failing, func(v events.NodeVote) bool { return canCompare(v, f.ownResult(v.Node)) })
}

// ownResult returns a node's result of this check that knows best when the check last worked; zero if there is none.
func (f *facts) ownResult(node string) (own Result) {
	for _, r := range f.Results {
		if r.Test == f.Test && r.Node == node && r.WorkedAt.After(own.WorkedAt) {
			own = r
		}
	}
	return own
}

func leadsTo(addresses []netip.Addr) string {
	return "The name now leads to " + phrase.ShortList(texts(addresses), maxListed) + "; "
}

func nameMoved(f *facts) string {
	if f.move == nil {
		return ""
	}
	from := f.move.from
	return fmt.Sprintf("%suntil %s it led to %s.", leadsTo(f.move.to), clock(f.ledUntil(from...)), phrase.ShortList(texts(from), maxListed))
}

// ledUntil returns when a failing node last got one of some addresses for the name. The name may have changed long after the outage began.
func (f *facts) ledUntil(addresses ...netip.Addr) (last time.Time) {
	for _, v := range f.failing {
		if own := f.ownResult(v.Node); slices.Contains(addresses, own.Worked) {
			last = moment.Later(last, own.WorkedAt)
		}
	}
	for _, t := range f.Tried {
		if f.fails(t.Node) && slices.Contains(addresses, t.Address) {
			last = moment.Later(last, t.Time)
		}
	}
	return last
}

func nameFails(f *facts) string {
	if !f.failIn(events.PhaseName) {
		return ""
	}
	var text string
	switch fault, everywhere := f.fault(), len(f.failing) == len(f.Votes); {
	case fault == events.FaultNoName && everywhere:
		text = "The name doesn't exist in the DNS"
	case fault == events.FaultNoAddress && everywhere:
		text = "The name has no address in the DNS"
	case fault == events.FaultBrokenDNS && everywhere:
		text = "The DNS of the name is broken: the nodes' resolvers fail for it, but work for other names"
	case fault == events.FaultBrokenDNS:
		text = f.who("fails", "fail") + " to look up the name, but can look up other names"
	case fault == events.FaultNoName:
		text = f.who("doesn't", "don't") + " find the name in the DNS"
	case fault == events.FaultNoAddress:
		text = f.who("finds", "find") + " no address for the name in the DNS"
	default:
		text = f.who("fails", "fail") + " to look up the name"
	}
	if len(f.working) > 0 {
		text += "; " + subject(nodesOf(f.working), "finds", "find") + " " + phrase.ShortList(texts(f.workingAddresses()), maxListed)
	}
	return text + "." + f.lastAddress()
}

// lastWorked returns the address with which the check last worked for a failing node; zero if that is unknown.
func (f *facts) lastWorked() netip.Addr {
	var last Result
	for _, v := range f.failing {
		if own := f.ownResult(v.Node); own.Worked.IsValid() && own.WorkedAt.After(last.WorkedAt) {
			last = own
		}
	}
	return last.Worked
}

// lastAddress returns a sentence about where the name led, or nothing if that is unknown.
func (f *facts) lastAddress() string {
	worked := f.lastWorked()
	if !worked.IsValid() || len(f.working) > 0 {
		return ""
	}
	text := fmt.Sprintf(" Until %s it led to %s", clock(f.ledUntil(worked)), worked)
	if slices.ContainsFunc(f.signs, func(s sign) bool { return s.alive() && s.address == worked }) {
		text += ", which still answers"
	}
	return text + "."
}
