package problem

import "time"

// Arbiters and mailers report a backlog in the same words, so that people read one line about it.
const (
	// BehindAfter is how long notifications may be behind before that is a problem.
	BehindAfter = time.Minute

	BehindText    = "Notifications are over a minute behind: outages begin or end faster than the nodes can handle them"
	BacklogRemedy = "wait, and don't restart the nodes; if it happens often, give the nodes more CPU or faster disks"
)
