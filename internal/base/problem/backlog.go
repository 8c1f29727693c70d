package problem

import (
	"time"

	"github.com/dmonitor/dmonitor/pkg/events"
)

// Arbiters and mailers report a backlog in the same words, so that people read one line about it.

const (
	// BehindAfter is how long notifications may be behind before that is a problem.
	BehindAfter = time.Minute
	// stalledAfter is how long a decision may wait before the outgoing heartbeat stops. A committed outage is UNHEARD after as long.
	stalledAfter = 5 * time.Minute

	backlogRemedy = "wait, and don't restart the nodes; if it happens often, give the nodes more CPU or faster disks"
)

// Behind is the problem that notifications are more than BehindAfter behind.
func Behind() events.Problem {
	return New(NotificationsBehind, events.Problem{
		Text: "Notifications are over a minute behind: outages begin or end faster than the nodes can handle them", Remedy: backlogRemedy,
	})
}

// DecisionsBehind is the problem that a decision has waited for so long to be committed.
func DecisionsBehind(waited time.Duration) events.Problem {
	if waited < stalledAfter {
		return Behind()
	}
	return New(DecisionsStalled, events.Problem{
		Urgent: true, Text: "Outages have waited for over five minutes to be stored, so the outgoing heartbeat has stopped", Remedy: backlogRemedy,
	})
}
