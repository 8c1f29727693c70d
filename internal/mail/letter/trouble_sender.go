package letter

import "github.com/dmonitor/dmonitor/pkg/events"

func describeSender(t events.Trouble, ended bool) sheet {
	if ended {
		return sheet{
			Title:     "SENDERS use no former key any more (dmonitor)",
			Sentences: []string{"The sender has its present key now, or has stopped sending. To see its last report, run: dmonitor inbound"},
		}
	}
	return sheet{
		Title:     "SENDER used a former key, so alerts were refused (dmonitor)",
		Sentences: []string{"A key in inbound.d has changed, and at least one request came with the old one."},
		Facts: []fact{
			{"Means", "nobody is notified of the alerts that come with that key"},
			{"Do", t.Remedy(events.RoleUnknown)},
		},
	}
}
