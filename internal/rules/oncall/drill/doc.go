// Package drill decides about drills. A drill runs each of a person's steps once, as an outage would, to find out whether they wake her.
// The package is pure.
//
// Each person has one Record, which all nodes change by compare-and-swap. A drill has no owner: any mailer claims the next step that is due,
// and a claim runs out. So a drill outlives the node that has started it. If a node dies while it sends a step, she may get that step twice.
//
// A drill is no outage. It has no notices, no deliveries and no fallback, and it needs a majority.
//
// Outages come first. A drill doesn't dial while the phone has an outage that isn't acknowledged. If an outage needs the same step during a
// drill's call, dmonitor hangs up, and calls about the outage. While a phone has both, the reply OK acknowledges nothing, and the person
// gets the codes. OK works again for messages that come after she has answered the drill, or 35 minutes after its start.
//
// The reminder before her turn suggests a drill after 90 days, after a failure, and when her steps have changed. It notices a new setting,
// such as a phone number, only while the cluster key stays the same.
package drill
