// Package beat decides about heartbeat checks: a job reports to any node, and every node judges whether it did so in time. The package is
// pure: beats, the answers of other nodes and the time go in, and a verdict comes out.
//
// A Spec says what is expected, and its Schedule when. A Record is what a node knows about the beats of one check; records can be merged
// in any order and any number of times. A Book has the records of one node, and the spans in which that node listened.
//
// Guarantees:
//
//   - A check fails for a missing beat only if every node that usually receives its beats has answered just now, and listened from the
//     due time to the deadline. So dmonitor's own downtime causes no false alarm.
//   - An overdue check is never OK. If a gap excuses one run, it is a warning, and the next run decides. If that run is more than an hour
//     away, the warning says so (events.Undecided). After two such gaps, or while such a node is absent, it is unknown. In these cases the
//     operators are notified.
//   - A restart moves no deadline, and only a successful beat ends an outage.
//
// What may go wrong: a beat that only an unusual node has received is unknown to the others while that node is cut off. They judge without
// it.
package beat
