package why

import (
	"slices"
	"strings"

	"github.com/dmonitor/dmonitor/internal/rules/alike"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// OtherAddress says that the nodes that report DOWN used other addresses than those that report OK. Then one server, one address family or
// one answer of the DNS is the likely cause. It returns "" if the two sides share an address, or if an address is not known.
func OtherAddress(votes []events.NodeVote) string {
	down, up := usedBy(votes, events.Down), usedBy(votes, events.Up)
	if len(down.nodes) == 0 || len(up.nodes) == 0 || down.unknown {
		return ""
	}
	if slices.ContainsFunc(down.addrs, func(a string) bool { return slices.Contains(up.addrs, a) }) {
		return ""
	}
	what := "another address"
	switch d, u := down.family(), up.family(); {
	case d != "" && u != "" && d != u:
		what = d
	case len(down.addrs) > 1:
		what = "other addresses"
	}
	return verb(down.nodes, "the failing node", "the failing nodes") + " used " + what + ": " +
		alike.Few(down.nodes) + " reported DOWN at " + alike.Few(down.addrs) + "; " + alike.Few(up.nodes) + " reported OK at " + alike.Few(up.addrs)
}

// side is the nodes with one vote whose address is known.
type side struct {
	nodes, addrs []string
	unknown      bool // there are also nodes without an address
}

func usedBy(votes []events.NodeVote, vote events.Vote) (s side) {
	for _, v := range votes {
		switch {
		case v.Vote != vote:
		case v.Address == "":
			s.unknown = true
		default:
			s.nodes, s.addrs = append(s.nodes, v.Node), append(s.addrs, strings.Split(v.Address, ", ")...)
		}
	}
	slices.Sort(s.addrs)
	s.addrs = slices.Compact(s.addrs)
	return s
}

// family returns "IPv4" or "IPv6" if all addresses are of one family.
func (s side) family() string {
	v6 := func(a string) bool { return strings.Contains(a, ":") }
	switch {
	case !slices.ContainsFunc(s.addrs, v6):
		return "IPv4"
	case !slices.ContainsFunc(s.addrs, func(a string) bool { return !v6(a) }):
		return "IPv6"
	}
	return ""
}

// otherAddress is OtherAddress for an incident. A round ends when enough sites agree, often before the nodes that see no problem have
// answered. Their results count if they came soon after it began.
func (m *incident) otherAddress() string {
	votes := map[string]events.NodeVote{}
	for _, v := range slices.Backward(m.Results) {
		if after := v.Time.Sub(m.began); after >= 0 && after <= m.answerTime() {
			votes[v.Node] = v
		}
	}
	for _, v := range m.votes {
		if v.Status != "" {
			votes[v.Node] = v
		}
	}
	return OtherAddress(sorted(votes))
}
