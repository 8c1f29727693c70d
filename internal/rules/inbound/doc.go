// Package inbound turns what other tools send into reports of alerts, and finds the key of each file in inbound.d. It is pure.
//
// A request is read in two steps. A parser returns a Message. If several alerts may share its key, the caller asks the arbiters its
// Question, and Addressed returns a report for each alert that is meant.
//
// Senders don't repeat a request that was refused as bad. So the parsers refuse only what can't be an alert: a value of an unexpected
// type becomes text, a time that can't be read is left out, and one bad alert of a group doesn't harm the others.
package inbound
