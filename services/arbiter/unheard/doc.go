// Package unheard finds the outages that have reached nobody. It is pure.
//
// It is a second opinion on the mailers: it reads only the logs and the configuration, and shares none of their state. So it also finds
// an outage that was lost for a cause that nobody has thought of.
//
// An outage is unheard if all of this is true:
//
//   - It is open, began after the last node's upgrade and after the last restore, and somebody is wanted for it.
//   - No message about it has been accepted. The last delivery of a notice counts, so a missed call or an SMS that failed later doesn't.
//     A webhook or MQTT counts only if the outage has no other recipients.
//   - Its clock has run for Patience. The clock starts when somebody is first due, or at once if nobody ever will be. It stands still while
//     the outage is acknowledged or suppressed, and the outage isn't unheard meanwhile. Flapping suppresses it only if somebody has
//     heard of that, and `for` no longer than its file says. Parents that keep failing unheard don't keep suppressing it.
//
// It is also unheard Patience after its first round of calls was in vain, whatever else was accepted (calls.go). If a check keeps failing,
// its outages share their clocks, and it stays unheard in the pauses (series.go).
//
// An opened event has the oldest format among the nodes at that moment. So the event itself says whether the outage began after the last node's
// upgrade, and no clock has to say when that was (oncall.InNet).
//
// The clocks are only in memory. They begin at zero when a node starts and when a lost majority returns, because until then deliveries
// may be missing from the log. All nodes judge for themselves, and need not agree to the second.
//
// Deliveries expire before a long outage ends. So the caller stores a record for each open outage that is heard for good.
//
// Copies by mail or chat still count if nobody can acknowledge the calls: with `answers: no`, or without a cluster key. They also count
// while somebody else is due within 15 minutes.
package unheard

import "time"

const (
	// Patience is how long an outage may reach nobody.
	Patience = 5 * time.Minute
	// lostAfter is how long the majority must be away to count as lost. An election is shorter, and mailers then still use the logs.
	lostAfter = 30 * time.Second
	// finalAfter is how long a service may take to report that an accepted message has failed. Mailers ask Twilio for an hour.
	finalAfter = 75 * time.Minute
	// carrierWait is how long an SMS has to stand before it ends an alarm.
	carrierWait = time.Minute
	// strayFor is how long deliveries and remarks are kept whose outage isn't known to be open: its event may come later.
	strayFor = time.Hour
	// silencesFor is how long a silence is kept after its end, from which delays may count.
	silencesFor = 8 * 24 * time.Hour
)
