package plan

import (
	"fmt"
	"slices"
)

// HeartbeatVar wins over heartbeat_url on a node that has it.
const HeartbeatVar = "DMONITOR_HEARTBEAT_URL"

// heartbeat writes the address of the outgoing heartbeat if one was given. Otherwise it finds out whether the cluster lacks one.
func (m *maker) heartbeat() error {
	m.noteProbersWithHeartbeat()
	if m.Backup != nil { // Its cluster.yaml isn't on the machines yet.
		return nil
	}
	home := m.home()
	obstacle, blocked := m.heartbeatObstacle(home)
	switch {
	case !m.Heartbeat:
		m.noteMissingHeartbeat(obstacle, blocked)
	case home.SameHeartbeat && !m.knowsSources: // The command that made the cluster must be able to repair it.
	case blocked:
		return Refusal{Why: "setup can't write heartbeat_url, because " + obstacle.Why + "; nothing was changed", Remedy: obstacle.Remedy}
	case home.SameHeartbeat:
	default:
		m.add(WriteHeartbeat, home)
		m.noteHeartbeatVariables()
	}
	return nil
}

// noteMissingHeartbeat says nothing if it can't know whether the cluster has a heartbeat.
func (m *maker) noteMissingHeartbeat(obstacle Refusal, blocked bool) {
	switch {
	case m.hasHeartbeat():
	case !blocked:
		m.LacksHeartbeat = true
	case m.knowsSources:
		m.note("the cluster has no outgoing heartbeat, and setup can't add one, because %s; %s", obstacle.Why, obstacle.Remedy)
	}
}

func (m *maker) noteHeartbeatVariables() {
	for _, p := range m.nodes {
		if p.Env[HeartbeatVar] != "" {
			m.note("%s has %s in /etc/default/dmonitor, which wins over the new address there", p.Name, HeartbeatVar)
		}
	}
}

func (m *maker) noteProbersWithHeartbeat() {
	for _, p := range m.probers {
		if p.SharesHeartbeat {
			m.note("%s has the address of the cluster's outgoing heartbeat in %s, and keeps it going when an outage has reached nobody. "+
				"Give it an address of its own in /etc/default/dmonitor, or none, and restart it", p.Name, HeartbeatVar)
		}
	}
}

// hasHeartbeat believes the files on the nodes only if no cluster.yaml is known to be in force, because they may have lost against it.
func (m *maker) hasHeartbeat() bool {
	if slices.ContainsFunc(m.nodes, func(p *Place) bool { return p.Env[HeartbeatVar] != "" }) {
		return true
	}
	if slices.ContainsFunc(m.sources, func(s Source) bool { return s.ClusterFile }) {
		return slices.ContainsFunc(m.sources, func(s Source) bool { return s.Heartbeat })
	}
	return slices.ContainsFunc(m.nodes, func(p *Place) bool { return p.HasHeartbeat })
}

// heartbeatObstacle returns why a line in the cluster.yaml of a node would do harm. The newest cluster.yaml wins as a whole, so a new one
// must not hide another that has the mail server.
func (m *maker) heartbeatObstacle(home *Place) (obstacle Refusal, blocked bool) {
	const byHand = `add heartbeat_url: "{{secret.heartbeat}}" to that file`
	if !m.knowsSources && slices.ContainsFunc(m.nodes, func(p *Place) bool { return p.Member }) {
		return Refusal{Why: "no node says which source has cluster.yaml", Remedy: "run setup again when the cluster works"}, true
	}
	if m.keyless() {
		return Refusal{Why: "the nodes can't share a secret without a cluster key", Remedy: "set " + HeartbeatVar + " on each node"}, true
	}
	for _, s := range m.sources {
		if s.ClusterFile && !m.willHaveFilesOf(home, s) {
			return Refusal{Why: fmt.Sprintf("cluster.yaml is in the source %s", s.Name), Remedy: byHand}, true
		}
	}
	return Refusal{}, false
}

// willHaveFilesOf reports whether a node has the cluster.yaml of a source, or gets it by an earlier step.
func (m *maker) willHaveFilesOf(p *Place, s Source) bool {
	restored := func(step Step) bool { return step.Do == Restore && step.On == p && step.Values[0] == s.Name }
	if s.Name == p.Name {
		return p.Mail != nil || m.lostFiles(p) != ""
	}
	return slices.ContainsFunc(m.Steps, restored)
}
