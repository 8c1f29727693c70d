// Package inbound turns what other tools send into reports of alerts, and finds the key of each file in inbound.d. It is pure.
//
// A request is read in two steps. A parser returns a Message. If several alerts may share its key, the caller asks the arbiters its
// Question, and Addressed returns a report for each alert that is meant.
//
// Senders don't repeat a request that was refused as bad. So the parsers refuse only what can't be an alert: a value of an unexpected
// type becomes text, a time that can't be read is left out, and one bad alert of a group doesn't harm the others.
//
// # Groups
//
// A group's severity counts only for members that have none. If the members' severities differ, it counts for no member.
//
// If the sender has cut a group's list, a missing member doesn't end. One more alert, with only the labels of the whole group, says how
// many are missing. It wakes people unless the sender says that the whole group is a warning.
//
// The alert for a webhook that max_alerts has cut ends as REMOVED when the listed alerts are resolved, although others may still fire.
//
// # Unclear resolves
//
// A resolve without a host is refused if its id is open on several hosts. A resolve for db1 is accepted, but doesn't end the alert of
// db1.example.com. Its reply says where the id is open. A resolve with a host also ends a firing of that id that named none.
//
// After a restart without a majority, a resolve or a new priority may get 503 until the node can read which alerts are open. A firing
// doesn't wait for that.
//
// # Edits while an alert is open
//
// Rules never apply to a resolve, so an alert that is now ignored can still end. A new `as` applies to the next report, but doesn't lower
// an open outage. An open alert keeps its host, even if host_labels changes.
//
// Grafana's Opsgenie integration gives no reason when it closes a whole group.
//
// An alert's own label or detail wins over a vendor's field of the same name. The members of a group with several severities don't get the
// group's priority.
package inbound
