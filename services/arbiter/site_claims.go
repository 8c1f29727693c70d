package arbiter

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/dmonitor/dmonitor/internal/rules/problem"
	"github.com/dmonitor/dmonitor/pkg/events"
	"github.com/dmonitor/dmonitor/services/arbiter/round"
)

// siteClaims decides whose votes count for a site. A site has one vote: if one of its nodes reports UP and another one DOWN, it has none. So
// a stolen credential of a prober could cancel the vote of any site, by naming it as its own. Therefore, if a node that runs a check proves
// that it is at a site, only nodes that prove it vote about the check for that site. Members need no proof: they have the cluster key. The
// zero value knows no node.
type siteClaims struct {
	nodes   map[string]siteClaim // that are up
	members map[string]string    // of the bus; nil: unknown
}

type siteClaim struct {
	site   string
	proven bool
}

func (c *siteClaims) record(node, site string, proven bool) {
	if c.nodes == nil {
		c.nodes = map[string]siteClaim{}
	}
	c.nodes[node] = siteClaim{site, proven}
}

func (c *siteClaims) gone(node string) { delete(c.nodes, node) }

func (c *siteClaims) proves(node, site string) bool {
	claim := c.nodes[node]
	_, member := c.members[node]
	return claim.site == site && (claim.proven || member)
}

// accepts reports whether a node may vote for a site. runs reports whether a node runs the same check.
func (c *siteClaims) accepts(node, site string, runs func(node string) bool) bool {
	if claim, known := c.nodes[node]; known && claim.site != site {
		return false
	}
	if c.proves(node, site) {
		return true
	}
	for other := range c.nodes {
		if other != node && c.proves(other, site) && runs(other) {
			return false
		}
	}
	return true
}

// vote returns a result as it counts: a node that may not vote for its site abstains, with the reason.
func (a *Arbiter) vote(r *events.Result) *events.Result {
	if a.claims.accepts(r.Node, r.Site, func(node string) bool { return round.Runs(a.state, r.Check, node) }) {
		return r
	}
	abstains := *r
	abstains.Status, abstains.Output = events.Unknown, "its result doesn't count: "+noProof(r.Node, r.Site)
	return &abstains
}

func noProof(node, site string) string { return node + " has no proof that it is at the site " + site }

// reportSites reports the nodes whose votes may not count. One arbiter does that for all: that of the first member.
func (a *Arbiter) reportSites() {
	if a.problems == nil {
		return
	}
	now := map[string]bool{}
	if members := slices.Sorted(maps.Keys(a.claims.members)); len(members) > 0 && members[0] == a.node {
		for node, claim := range a.claims.nodes {
			if !a.claims.accepts(node, claim.site, func(string) bool { return true }) {
				now[node] = true
				a.problems.Report(problem.KindSite+" "+node, problem.New(problem.SiteUnproven, events.Problem{
					Subject: node, Cause: claim.site,
					Node:   node,
					Text:   noProof(node, claim.site) + ", so its results don't count beside those of that site's other nodes",
					Remedy: fmt.Sprintf("create new credentials for it: dmonitor creds prober %s --site %s", node, cmp.Or(claim.site, node)),
				}))
			}
		}
	}
	for node := range a.unproven {
		if !now[node] {
			a.problems.Resolve(problem.KindSite + " " + node)
		}
	}
	a.unproven = now
}
