package plan

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"time"
)

// A Path is a connection that the cluster needs.
type Path struct {
	From, To  *Place
	Address   string
	Listening bool // something listens there before the plan is carried out

	// The result of a test.
	Answer    Answer
	IP        string // of To, as From resolves it
	RoundTrip time.Duration
}

// Answer is what became of an attempt to connect.
type Answer string

// The answers.
const (
	Untested Answer = ""
	Open     Answer = "open"
	Refused  Answer = "refused" // by the machine, since nothing listens; or by a firewall
	Silent   Answer = "silent"
	Unknown  Answer = "unknown" // the name doesn't resolve
)

// Paths returns the connections from every machine to every other node.
func (p *Plan) Paths() (all []Path) {
	for _, from := range slices.Concat(p.Nodes, p.Probers) {
		for _, to := range p.Nodes {
			switch {
			case from.Role == Prober:
				all = append(all, Path{From: from, To: to, Address: p.ClientAddress(to.Listed)})
			case from != to:
				all = append(all, Path{From: from, To: to, Address: to.Listed, Listening: to.Active && to.View != nil && len(to.View.Nodes) > 1 && to.Member})
			}
		}
	}
	return all
}

// Blocked returns the missing firewall rules. Before the nodes are started, a refusal is the right answer of a machine.
func Blocked(paths []Path, started bool) (problems []string) {
	for _, p := range paths {
		host, port := Host(p.Address), Port(p.Address)
		switch {
		case p.Answer == Unknown:
			problems = append(problems, fmt.Sprintf("%s can't resolve %s. Add the name to DNS, or give an address: %s=ADDRESS", p.From.Name, host, bare(p.To.Target)))
		case p.Answer == Silent, p.Answer == Refused && (started || p.Listening):
			from := source(paths, p.From)
			problems = append(problems, fmt.Sprintf("%s can't reach %s on port %s. Allow TCP from %s to %s, port %s, also in your provider's firewall.\n"+
				"For example on %s: ufw allow proto tcp from %s to any port %s", p.From.Name, p.To.Name, port, from, cmp.Or(p.IP, host), port, p.To.Name, from, port))
		}
	}
	return problems
}

// source returns the address from which a machine connects, as far as it is known. Behind NAT, the machine itself doesn't know it.
func source(paths []Path, from *Place) string {
	if i := slices.IndexFunc(paths, func(p Path) bool { return p.To == from && p.IP != "" }); i >= 0 {
		return paths[i].IP
	}
	if _, err := netip.ParseAddr(Host(from.Address)); err == nil {
		return Host(from.Address)
	}
	return "ADDRESS-OF-" + from.Name
}

// The limits of docs/operations/nodes.md, and of the nodes' own comparison of clocks.
const (
	farAway    = 300 * time.Millisecond
	clockSlack = 3 * time.Second
)

// Slow returns the longest round trip between nodes, and a warning for each pair that is too far apart.
func Slow(paths []Path) (longest time.Duration, warnings []string) {
	for i, p := range paths {
		back := slices.IndexFunc(paths[:i], func(q Path) bool { return q.From == p.To && q.To == p.From })
		if back < 0 || p.RoundTrip == 0 || paths[back].RoundTrip == 0 {
			continue
		}
		trip := min(p.RoundTrip, paths[back].RoundTrip) // A busy machine only makes it longer.
		longest = max(longest, trip)
		if trip >= farAway {
			warnings = append(warnings, fmt.Sprintf("a round trip between %s and %s takes %d ms. Not everything works from %d ms on: docs/operations/nodes.md",
				p.To.Name, p.From.Name, trip.Milliseconds(), farAway.Milliseconds()))
		}
	}
	return longest, warnings
}

// A Clock is by how much a machine's clock is ahead of ours. It was read at some time between a question and its answer.
type Clock struct {
	Of          string
	Least, Most time.Duration
}

// Skewed returns a warning for each pair of clocks that certainly differ too much.
func Skewed(clocks []Clock) (warnings []string) {
	for _, a := range clocks {
		for _, b := range clocks {
			if ahead := a.Least - b.Most; ahead > clockSlack {
				warnings = append(warnings, fmt.Sprintf("the clock of %s is %s ahead of %s. Synchronise both: timedatectl set-ntp true", a.Of, ahead.Round(time.Second), b.Of))
			}
		}
	}
	return warnings
}
