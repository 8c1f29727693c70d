package plan

import (
	"cmp"
	"fmt"
	"slices"
)

// strangers returns the nodes and remote probers that stay, and that the command line doesn't name.
func (m *maker) strangers() []Peer {
	return slices.DeleteFunc(slices.Clone(m.peers), func(q Peer) bool {
		named := slices.ContainsFunc(slices.Concat(m.nodes, m.probers), func(p *Place) bool { return p.Name == q.Name })
		leaves := slices.ContainsFunc(m.leavers, func(l leaver) bool { return l.Name == q.Name })
		listed := slices.Contains(m.after, q.Address)
		isProber := !q.Member && q.Address == ""
		return named || leaves || !listed && !isProber
	})
}

// sites returns how many sites run checks at the end. A lost node doesn't say its site, so it counts at the one that all others share.
func (m *maker) sites() int {
	sites := map[string]bool{}
	for _, p := range slices.Concat(m.nodes, m.probers) {
		site := cmp.Or(cmp.Or(p.Creds, &Creds{}).Site, p.Env[siteVar], m.lostSite(p))
		if p.Replaces {
			site = cmp.Or(site, m.likelySite())
		}
		if p.Service != BusUnit {
			sites[cmp.Or(site, p.Name)] = true
		}
	}
	for _, q := range m.strangers() {
		site := q.Site
		if q.Address != "" {
			site = cmp.Or(site, m.likelySite())
		}
		if !q.OnlyBus {
			sites[cmp.Or(site, q.Name)] = true
		}
	}
	return len(sites)
}

// sharedSite returns the site of all nodes that have worked so far, and that say it; empty if they have several.
func (m *maker) sharedSite() string {
	var sites []string
	for _, p := range m.nodes {
		if p.established() && p.Service == NodeUnit {
			sites = append(sites, cmp.Or(p.Env[siteVar], p.Name))
		}
	}
	for _, q := range m.strangers() {
		if q.Address != "" && q.Site != "" && !q.OnlyBus {
			sites = append(sites, q.Site)
		}
	}
	if len(slices.Compact(sites)) != 1 {
		return ""
	}
	return sites[0]
}

// usesSites reports whether people have given any node a site.
func (m *maker) usesSites() bool {
	return slices.ContainsFunc(m.nodes, func(p *Place) bool { return p.Env[siteVar] != "" })
}

// likelySite returns the site of a node that doesn't say it; empty if that is likely to be one of its own.
func (m *maker) likelySite() string {
	if m.usesSites() || m.marked() {
		return m.sharedSite()
	}
	return ""
}

// lostSite returns the site of the node that a machine replaces; empty if it isn't certain. The marked line shows that the cluster has only
// one site. Without it, the lost node may have been the second site, and at the site of the others it would leave all checks blind.
func (m *maker) lostSite(p *Place) string {
	if !p.Replaces {
		return ""
	}
	lost, _ := m.peer(func(q Peer) bool { return q.Name == p.Name })
	if lost.Site == "" && m.marked() {
		return m.sharedSite()
	}
	return lost.Site
}

// askForSite leaves the site of a replacement to people, if only they know it.
func (m *maker) askForSite(p *Place) {
	if p.Replaces && m.usesSites() && p.Env[siteVar] == "" && m.lostSite(p) == "" {
		m.Todo = append(m.Todo, fmt.Sprintf("if the lost node had %s, set it in /etc/default/dmonitor on %s, and restart dmonitor there: "+
			"until then, %[2]s is a site of its own", siteVar, p.Name))
	}
}
