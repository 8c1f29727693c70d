package plan

import (
	"cmp"
	"fmt"
	"slices"
)

// Two sites must agree on an outage, so one machine alone would be blind. Setup gives it AgreeVar=1 in a marked line, and removes that line
// when there is a second site. It never touches a line that people have written.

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

// sites returns how many sites run checks at the end.
func (m *maker) sites() int {
	sites := map[string]bool{}
	for _, p := range slices.Concat(m.nodes, m.probers) {
		if p.Service != BusUnit {
			sites[cmp.Or(cmp.Or(p.Creds, &Creds{}).Site, p.Env[siteVar], p.Name)] = true
		}
	}
	for _, q := range m.strangers() {
		if !q.OnlyBus {
			sites[cmp.Or(q.Site, q.Name)] = true
		}
	}
	return len(sites)
}

// oneMachine reports whether the cluster surely ends as one machine. A node that doesn't answer may have remote probers if it lets them in.
func (m *maker) oneMachine() bool {
	only := m.nodes[0]
	mayHaveProbers := only.View == nil && only.established() && only.Env[ClientVar] != ""
	return len(m.after) == 1 && len(m.probers)+len(m.strangers()) == 0 && !mayHaveProbers
}

// decidesAlone reports whether a node should have the marked line. A second machine at the same site gets it, too.
func (m *maker) decidesAlone(p *Place) bool {
	if p.OwnAgree != "" || p.Service != NodeUnit || m.sites() > 1 {
		return false
	}
	return m.oneMachine() || slices.ContainsFunc(m.nodes, func(q *Place) bool { return q.MarkedAgree })
}

// outgrown reports whether a node must not have the marked line. It would also win over a line that people have written above it.
func (m *maker) outgrown(p *Place) bool { return m.sites() > 1 || p.OwnAgree != "" }

// prepareAgree has the changes that take effect with a start or a restart that comes anyway.
func (m *maker) prepareAgree(p *Place) {
	switch {
	case m.decidesAlone(p) && !p.MarkedAgree:
		m.add(SetAgree, p)
	case p.MarkedAgree && m.outgrown(p) && m.joins(p):
		m.add(UnsetAgree, p)
	}
}

// unsetAgree comes last for a running node. Before the second site is up, all checks would be blind, and the operators would be notified.
func (m *maker) unsetAgree() {
	for _, p := range m.nodes {
		if p.MarkedAgree && m.outgrown(p) && !m.joins(p) {
			m.add(UnsetAgree, p).AfterProbers = true
		}
	}
	m.oneByOne(func(p *Place) (Do, bool) {
		runsWithIt := p.Running[AgreeVar] == "1" && p.OwnAgree != "1"
		return Restart, runsWithIt && m.outgrown(p) && !m.joins(p)
	})
}

// remarkOnAgree names the lines that people must remove, and the sources that keep the agree with which they were stored.
func (m *maker) remarkOnAgree() {
	grows := slices.ContainsFunc(m.nodes, func(p *Place) bool { return !p.Member }) || m.Has(WriteCreds)
	for _, p := range m.nodes {
		own := p.OwnAgree == "1" || p.inherited[AgreeVar] == "1"
		if own && grows && m.sites() > 1 {
			m.note("%s has %s=1 in /etc/default/dmonitor, so one node decides about its checks. Remove that line", p.Name, AgreeVar)
		}
	}
	if slices.ContainsFunc(m.nodes, func(p *Place) bool { return p.OwnAgree == "1" }) {
		return
	}
	sources := m.sources
	if m.Backup != nil && !m.knowsSources {
		sources = m.Backup.Sources
	}
	var named []string
	for _, s := range sources {
		if todo := m.agreeAgain(s); todo != "" && !slices.Contains(named, s.Name) {
			named = append(named, s.Name)
			m.Todo = append(m.Todo, todo)
		}
	}
}

// agreeAgain says what to do about a source whose checks were stored for another number of sites; empty if it is right. Their agree shows that
// even if an earlier run has changed the line, and was interrupted.
func (m *maker) agreeAgain(s Source) string {
	var remedy string
	switch {
	case s.Checks == 0:
		return ""
	case s.Kind == "applied":
		remedy = fmt.Sprintf("apply the source %s again", s.Name)
	case s.Kind == "page":
		remedy = "save the checks from the web page or the API again"
	default:
		return ""
	}
	switch {
	case m.sites() > 1 && m.Has(UnsetAgree):
		return remedy + ": until then, one site is enough for an outage of these checks"
	case m.sites() > 1 && s.Agree == 1:
		return remedy + ", unless you have written agree: 1 there: one site is enough for an outage of each of these checks"
	case m.decidesAlone(m.nodes[0]) && (s.Agree > 1 || s.Agree == 0 && m.Has(SetAgree)):
		return remedy + ": until then, the checks that need two sites are blind"
	default:
		return ""
	}
}
