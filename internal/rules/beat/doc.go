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
//   - A silence, maintenance or an outage of the host's parents excuses runs like a gap, but only once between two beats.
//   - A run with a rid that gets no end fails the check, however many other runs succeed, if the node that received its start runs the check.
//   - A node that was forgotten is not waited for.
//   - A restart moves no deadline, and only a successful beat ends an outage.
//
// A job may be cut off together with a node that doesn't usually receive its beats. From outside that looks as if both were dead. So if a
// node whose address the job may have has vanished since the last beat, the check is unknown for an hour, and then fails.
//
// What may go wrong: if such a partition lasts longer, or the job has never used that node and doesn't say that it has several addresses,
// the others judge without the beat.
//
// # Excused runs
//
// A node doesn't listen while it is stopped, paused, offline or cut off from all others, or while its disk fails.
//
// Nothing excuses a reported failure. An outage of the parents doesn't excuse a job that has reported during it. A heartbeat check that is
// itself a parent is never excused, because its outage suppresses notifications about the hosts behind it.
//
// While a job is excused, a run with a rid and no end is a warning. If other runs succeed, it becomes an outage one `runtime` after the
// silence or maintenance. After an outage of the parents, nobody waits for that run's end, which may be lost.
//
// After `nodes forget`, a job that used the forgotten node gets one more turn to report to another node.
package beat
