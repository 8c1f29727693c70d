package guard

import (
	"github.com/dmonitor/dmonitor/internal/rules/oncall"
	"github.com/dmonitor/dmonitor/pkg/events"
)

// lostOperators returns the damage of losing the last operator who can be reached.
func lostOperators(c Change) []Damage {
	hasOperator := func(c events.Catalog) bool { return newDirectory(c).lastResort == operatorsOnly }
	if !hasOperator(c.Before) || hasOperator(c.After) {
		return nil
	}
	return []Damage{{LastOperator, "no operator could be reached any more, so nobody would hear of dmonitor's own problems"}}
}

// exposedChannels returns the damage of a customers' channel becoming an operator, because its page or the last other operator is removed.
func exposedChannels(c Change) (all []Damage) {
	for _, r := range c.After.Recipients {
		if !r.GetsAllByDefault() {
			continue
		}
		if before := c.Before.Recipient(r.Address); oncall.ForCustomers(c.Before, &before) {
			all = append(all, Damage{PageChannel, r.Address + " gets only the updates of a status page, and would get all outages"})
		}
	}
	return all
}

func lostHeartbeat(c Change) []Damage {
	if !hasHeartbeat(c.Before) || hasHeartbeat(c.After) {
		return nil
	}
	return []Damage{{Heartbeat, "heartbeat_url in cluster.yaml would be gone, so the outgoing heartbeat would stop"}}
}

// lostRevocations returns the damage of making revoked credentials valid again, as a checkout that is out of date would.
func lostRevocations(c Change) (all []Damage) {
	for _, r := range c.Before.Revocations {
		if _, stays := c.After.Revoked(r.Kind, r.Name, r.Before); !stays {
			all = append(all, Damage{Revocation, "revoked credentials of " + string(r.Kind) + " " + r.Name + " would be valid again"})
		}
	}
	return all
}

func hasHeartbeat(c events.Catalog) bool { return c.Cluster != nil && c.Cluster.Heartbeat != "" }
