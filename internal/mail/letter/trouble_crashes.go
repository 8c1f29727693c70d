package letter

import (
	"fmt"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func describeCrashes(t events.Trouble, ended bool) sheet {
	node := nodeName(t.Node)
	switch {
	case ended && t.Retired:
		return describeNode(t, ended)
	case ended:
		return sheet{
			Title:     fmt.Sprintf("NODE %s is stable again (dmonitor)", node),
			Sentences: []string{fmt.Sprintf("Node %s no longer keeps dying, as of %s.", node, stamp(t.Time))},
		}
	}
	return sheet{
		Title:     fmt.Sprintf("NODE %s keeps dying (dmonitor)", node),
		Sentences: []string{fmt.Sprintf("Node %s dies and starts again. The problem began at %s.", node, stamp(t.Began))},
		Facts: []fact{
			{"Means", "if other nodes die, too, outages may go unnoticed; this node sends no outgoing heartbeat until it has run for five minutes"},
			{"Do", events.TroubleKey{Kind: events.TroubleCrashes, Node: node}.Remedy(events.RoleUnknown)},
		},
	}
}
