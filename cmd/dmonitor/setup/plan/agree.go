package plan

import (
	"fmt"
	"slices"
	"strings"
)

// A machine that began with 1.2 may still have AgreeVar=1 in a marked line, which must go when there is a second site. Setup never touches a
// line that people have written.

// marked reports whether a node has the marked line.
func (m *maker) marked() bool {
	return slices.ContainsFunc(m.nodes, func(p *Place) bool { return p.MarkedAgree })
}

// outgrown reports whether a node must not have the marked line. It would also win over a line that people have written above it.
func (m *maker) outgrown(p *Place) bool { return m.sites() > 1 || p.OwnAgree != "" }

// runsWithOutgrownLine reports whether a running node must start again to lose the marked line.
func (m *maker) runsWithOutgrownLine(p *Place) bool {
	return p.Running[AgreeVar] == "1" && p.OwnAgree != "1" && m.outgrown(p)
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
