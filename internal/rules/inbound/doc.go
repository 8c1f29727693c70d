// Package inbound turns what other tools send into reports of alerts, and finds the key of each file in inbound.d. It is pure.
//
// A request is read in two steps. A parser returns a Message. If several alerts may share its key, the caller asks the arbiters its
// Question, and Addressed returns a report for each alert that is meant.
//
// Senders don't repeat a request that was refused as bad. So the parsers refuse only what can't be an alert: a value of an unexpected
// type becomes text, a time that can't be read is left out, and one bad alert of a group doesn't harm the others.
//
// # Groups, cut lists and unclear resolves
//
//   - If one Prometheus of a pair misses a scrape, Alertmanager resolves an alert and sends it again. You get UP, and DOWN again a minute
//     later: dmonitor first waits whether that firing was only a late copy.
//   - While Alertmanager's `max_alerts` cuts a list, one more outage says how many alerts are missing. For that outage, rules see only the
//     labels that Alertmanager's route matches or groups by. It ends as `REMOVED` when the listed alerts are resolved, although others may
//     still fire.
//   - A resolve without a host works only while the id is open on one host; otherwise it changes nothing, and gets 400. Spell the host
//     alike, too: a resolve for `db1` doesn't end the alert of `db1.example.com`. It gets 200, and the reply and `dmonitor inbound` say
//     where the id is open.
//   - The group's severity or priority counts only for members without the label `severity`. If the members' severities differ, it counts
//     for none of them, also in rules and silences.
//   - If the sender has cut the list, no member ends, and one more alert says how many are missing. That alert has only the labels of the
//     whole group. It wakes people unless the sender says that the whole group is a warning.
//   - `status` reports a request that may leave an alert open: a resolve that fits several hosts, or an ignored field that looks like a
//     state, such as `"phase":"recovered"`. Make the sender name the host, or say `"status":"resolved"`. The problem ends when the same
//     node gets a resolve for that id, or after a day.
//   - After a restart without a majority, a resolve or a new priority may get 503 until the node can read which alerts are open. A firing
//     doesn't wait for that.
//   - A warning becomes an outage if its sender repeats it with a higher severity, or raises its priority at Opsgenie's address. An open
//     outage never becomes a warning.
//
// # A rule is edited while an alert is open
//
//   - Whoever got the beginning gets the end. Rules never apply to a resolve.
//   - Reminders go to the new recipients. If the alert has reached nobody yet, they are notified at once.
//   - `as` applies to the next report. It doesn't lower an outage that is open. An open alert that is now ignored ends with its resolve, or
//     when it expires.
//   - An open alert keeps its host. A script's alert is still found after you edit `host_labels`, if its requests have the same labels as
//     before.
package inbound
