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
// many are missing.
//
// # Unclear resolves
//
// A resolve without a host is refused if its id is open on several hosts. A resolve for db1 is accepted, but doesn't end the alert of
// db1.example.com. Its reply says where the id is open.
//
// # Edits while an alert is open
//
// Rules never apply to a resolve, so an alert that is now ignored can still end. A new `as` applies to the next report, but doesn't lower
// an open outage. An open alert keeps its host, even if host_labels changes.
package inbound
