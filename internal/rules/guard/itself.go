package guard

import "github.com/dmonitor/dmonitor/pkg/events"

// lostOperators returns the damage of losing the last operator who can be reached.
func lostOperators(c Change) []Damage {
	hasOperator := func(c events.Catalog) bool { return newDirectory(c).lastResort == operatorsOnly }
	if !hasOperator(c.Before) || hasOperator(c.After) {
		return nil
	}
	return []Damage{{LastOperator, "no operator could be reached any more, so nobody would hear of dmonitor's own problems"}}
}

func lostHeartbeat(c Change) []Damage {
	if !hasHeartbeat(c.Before) || hasHeartbeat(c.After) {
		return nil
	}
	return []Damage{{Heartbeat, "heartbeat_url in cluster.yaml would be gone, so the outgoing heartbeat would stop"}}
}

func hasHeartbeat(c events.Catalog) bool { return c.Cluster != nil && c.Cluster.Heartbeat != "" }
