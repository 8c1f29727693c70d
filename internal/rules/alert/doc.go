// Package alert decides what reports of other tools and of people mean. It is pure.
//
// Each alert has one Record: its latest reports, in the order in which nodes received them. Records can be merged in any order and any
// number of times, so duplicates, journals and late messages need no rules of their own. The last event in the log says how far the record
// has been carried out, and the first report after it that changes the state is the next event. All arbiters compute the same events, and
// the log accepts each once.
//
// A Book is what one arbiter knows. Reports, records, events and the time go in, and jobs come out. For each alert it first has the record
// stored by compare-and-swap, and only then proposes what follows from it. So an arbiter knows all reports that were stored.
//
//	record.go   merges records          judge.go    says which reports count      events.go   words the events
//	book.go     takes the inputs        jobs.go     says what to write next       chores.go   expiry, removed files, no majority
//	limits.go   keeps floods apart      pace.go     lets checks overtake them     prune.go    bounds the history of alerts
//	overflow.go stands for the rest     clock.go    copes with wrong clocks       late.go     lets a late firing wait
//	known.go    says which alerts share a key                   answer.go   says it for one book
//	slow.go     tells a backlog from a bus that stores nothing
//
// # From a report to an outage
//
// All arbiters get a report at the same moment. The one on the node that received it writes first, and the others follow after 3 s, unless
// it is working through a backlog. Most reports only repeat that an alert fires. These wait in the journals for up to a minute, and share
// one write (jobs.go).
//
// Suppose one arbiter lets an alert expire while another one stores a repetition. The expiry is a write of the record, too, so the stored
// repetition prevents it.
//
// The mailers need a definition for each outage, and no file has one for an alert. So whoever reads an alert's event adds it to
// events.Catalog.Alerts, and Catalog.Definition derives its recipients and reminders. Catalog.Checks never has it, so nothing runs it, counts
// it or takes it for a parent.
//
// A full log drops its oldest messages, whoever's they are. So alerts have only a share of each log (prune.go). Before an alert is removed, the
// store keeps whom it has woken, for the report on who was on call (store.Pruned).
//
// # Limits
//
// A report is in two journals at once, and in the record a moment later, or when the majority is back. An arbiter that has missed it may
// decide about a later report in between. The state is right as soon as the record has both, but:
//
//   - two outages of one alert that follow each other may become one;
//   - a late repetition may open an outage, which ends then;
//   - a firing with a later start may count as a new outage, although it was repeated in between;
//   - a repetition of an outage with a lower severity may begin a warning, which ends then: only the missed firing says that it is a repetition;
//   - a late copy of a firing may interrupt a warning, which begins again then.
//
// The simulator counts the outages: 5 too many in 1,200 stories, half of which have missed reports. It accepts a warning too many only in
// the last two situations, and only from an arbiter that has missed the report in question.
//
// After a clock that was ahead has dated a report, the later events of that alert have times just after it, until the real time has caught
// up. They are committed and sent at once all the same.
//
// An alert that is open can't be refused any more, and the mailers need its first and last deliveries. If these take more than their
// share, its source gets no more room, but they stay.
//
// # Repetitions and late copies
//
// If a firing says that it began over a minute after the alert's last repetition, it opens a new outage, which replaces the old one.
//
// Suppose a firing arrives within 4 minutes after a resolve, but began before it. It may be a late copy, so it waits for another resolve.
// If none comes, it opens the alert: after a minute if its node has received the first resolve itself, and otherwise after six.
//
// Repetitions may be lost while dmonitor, its majority or the node that got the last one is away. So the time until an alert expires starts
// again afterwards.
//
// # Overflow
//
// One overflow outage stands for the alerts beyond a sender's limit. It notifies again when they are ten times as many, at the next alert
// after an acknowledgement, and when further recipients miss alerts. It ends when there is room again, and those alerts are resolved or
// none has come for an hour. If the sender's file has no recipients, the overflow goes to the operators and to whoever has missed alerts.
//
// An ended alert stays in the history for an hour at least. Open alerts keep about 1 KiB for each recipient. If they fill the log of
// deliveries, they push out older records of the checks' notifications.
//
// In the history, alerts have 16 MiB of deliveries and 16 MiB of remarks. Notifications list an alert's first 32 labels by name, and up to
// 64 more count for silences. Beyond 8 KiB, the longest labels and links are left out.
package alert
