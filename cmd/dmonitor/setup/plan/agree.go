package plan

import (
	"fmt"
	"slices"
	"strings"
)

// Two sites must agree on an outage, so one machine alone would be blind. Setup gives it AgreeVar=auto, which stays. A machine that began with 1.2 may
// still have AgreeVar=1 in a marked line, which must go when there is a second site. Setup never touches a line that people have written.

// oneMachine reports whether the cluster surely ends as one machine. A node that doesn't answer may have remote probers if it lets them in.
func (m *maker) oneMachine() bool {
	only := m.nodes[0]
	mayHaveProbers := only.View == nil && only.established() && only.Env[ClientVar] != ""
	return len(m.after) == 1 && len(m.probers)+len(m.strangers()) == 0 && !mayHaveProbers
}

// decidesAlone reports whether a node needs auto or the marked line. A second machine at the same site gets it, too.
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

// needsAuto reports whether a node is the only one beside remote probers. With the usual default, its heartbeat checks would be blind. With
// the marked line, a prober could raise false alarms alone.
func (m *maker) needsAuto(p *Place) bool {
	return len(m.after) == 1 && m.sites() > 1 && p.Service == NodeUnit && p.OwnAgree == ""
}

// getsAuto reports whether a node gets auto before its next start.
func (m *maker) getsAuto(p *Place) bool { return m.needsAuto(p) || m.decidesAlone(p) && !p.MarkedAgree }

// lacksAgree reports whether a running node must start again to get auto.
func (m *maker) lacksAgree(p *Place) bool {
	return (p.OwnAgree == Auto || m.getsAuto(p)) && p.Running[AgreeVar] != Auto
}

// prepareAgree has the changes that take effect with a start or a restart that comes anyway.
func (m *maker) prepareAgree(p *Place) {
	switch {
	case m.getsAuto(p):
		m.add(SetAuto, p)
	case p.MarkedAgree && m.outgrown(p) && m.joins(p):
		m.add(UnsetAgree, p)
	}
}

// unsetAgree comes last for a running node. Before the second site is up, all checks would be blind, and the operators would be notified.
func (m *maker) unsetAgree() {
	for _, p := range m.nodes {
		if p.MarkedAgree && m.outgrown(p) && !m.joins(p) && !m.getsAuto(p) {
			m.add(UnsetAgree, p).AfterProbers = true
		}
	}
	m.oneByOne(func(p *Place) (Do, bool) {
		runsWithIt := p.Running[AgreeVar] == "1" && p.OwnAgree != "1" && !m.lacksAgree(p)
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

// remarkOnAgree names the lines that people must change. If all nodes at several sites have such a line, people hear of it only while the
// cluster grows.
func (m *maker) remarkOnAgree() {
	own := m.ownAgree()
	onAll := len(own) >= count(m.nodes, func(p *Place) bool { return p.Service == NodeUnit })
	if len(own) == 0 || m.sites() < 2 || onAll && !m.Grows() {
		return
	}
	m.Todo = append(m.Todo, fmt.Sprintf("remove %s=1 from /etc/default/dmonitor on %s, and restart dmonitor there: "+
		"until then, one site is enough for an outage of the checks from there", AgreeVar, strings.Join(own, ", ")))
}

// Grows reports whether the cluster gets another node or remote prober.
func (p *Plan) Grows() bool {
	isNew := func(n *Place) bool { return !n.Member && !n.Replaces }
	return len(p.Nodes) > 1 && slices.ContainsFunc(p.Nodes, isNew) || p.Has(WriteCreds)
}
