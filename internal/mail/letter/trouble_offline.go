package letter

import (
	"fmt"

	"github.com/dmonitor/dmonitor/pkg/events"
)

func describeOffline(t events.Trouble, ended bool) sheet {
	if ended {
		return sheet{
			Title:     "ONLINE again (dmonitor)",
			Sentences: []string{fmt.Sprintf("All nodes that are up reach the Internet, as of %s.", stamp(t.Time))},
		}
	}
	return sheet{
		Title:     "OFFLINE: no connection to the Internet (dmonitor)",
		Sentences: []string{fmt.Sprintf("A node lost its connection to the Internet at %s.", stamp(t.Began))},
		Facts: []fact{
			{"Means", "a node that is offline can't tell whether hosts on the Internet are up, or whether cron jobs have run; it goes on checking the local network"},
			{"Do", t.Remedy(events.RoleUnknown)},
		},
	}
}
