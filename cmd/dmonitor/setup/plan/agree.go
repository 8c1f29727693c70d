package plan

import (
	"fmt"
	"slices"
	"strings"
)

// Two sites must agree on an outage, so one machine alone would be blind. Setup gives it AgreeVar=1 in a marked line, and removes that line
// when there is a second site. It never touches a line that people have written.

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
	return m.oneMachine() || m.marked()
}

// marked reports whether a node has the marked line.
func (m *maker) marked() bool {
	return slices.ContainsFunc(m.nodes, func(p *Place) bool { return p.MarkedAgree })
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

// ownAgree returns the names of the nodes on which people's AgreeVar=1 is in force at the end.
func (m *maker) ownAgree() (names []string) {
	for _, p := range m.nodes {
		if p.OwnAgree == "1" || p.inherited[AgreeVar] == "1" {
			names = append(names, p.Name)
		}
	}
	return names
}

// remarkOnAgree names the lines that people must remove, and the sources that keep the agree with which they were stored. If all nodes at
// several sites have such a line, people hear of it only while the cluster grows.
func (m *maker) remarkOnAgree() {
	own := m.ownAgree()
	if len(own) > 0 {
		grows := slices.ContainsFunc(m.nodes, func(p *Place) bool { return !p.Member && !p.Replaces }) || m.Has(WriteCreds)
		onAll := len(own) >= count(m.nodes, func(p *Place) bool { return p.Service == NodeUnit })
		if m.sites() < 2 || onAll && !grows {
			return
		}
		m.Todo = append(m.Todo, fmt.Sprintf("remove %s=1 from /etc/default/dmonitor on %s, and restart dmonitor there: "+
			"until then, one site is enough for an outage of the checks from there", AgreeVar, strings.Join(own, ", ")))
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
	case len(m.ownAgree()) > 0:
		return "then " + remedy + ": these checks keep the agree with which they were stored"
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
