// Package arbiter subscribes to results and declares outages. Package round makes the decisions. This package is the shell
// around it: it has the clock and the connection to the bus. It only judges; the hourly statistics are a type of their own
// (statistics.go).
//
// Every arbiter decides, and none leads. The compare-and-swap of the log accepts the event of one arbiter, and the others adopt
// it. These guarantees hold in addition to those of package round:
//
//   - Nothing is lost at the start: an arbiter subscribes before it reads the log. Some results inform it but don't count as
//     votes, because they would seem to be as new as those that arrive now (round.Door): results that arrived while it was
//     still reading, that piled up while this process was frozen, or that are over a second older than its latest input or tick.
//   - A committed event is never dropped here. If a message about one is lost, the arbiter reads it from the log within 30 s,
//     and after every reconnect.
//   - Results, presence and events are judged in the order in which they reached this process.
//   - After a write with an unknown outcome, the arbiter reads the log before it writes again.
//   - If a decision can't be committed for half a minute, the arbiter publishes it to the mailers that it can reach
//     (events.Uncommitted), again every few seconds. It does the same with the fact that there is no majority. When the
//     majority is back, the arbiter retries at once if it notices, and within 20 s in any case.
//   - A decision that waits behind others which the log accepts is only late (backlog.go). After a minute that is a problem of this process.
//   - Events that were published as uncommitted are stored in the data folder. After a restart the arbiter proposes them again,
//     once it has read the log and the configuration: people were notified of the outage, so they must be notified of its end,
//     too. An event usually is on the disk a second after it was published, and always when the arbiter stops.
//   - Package trouble decides about problems of dmonitor itself. These events have a log of their own and are written in the
//     same way. The known nodes are stored in the data folder, so that a node that doesn't start again with the others is
//     noticed.
//   - Package alerts has the outages and warnings of alerts. Rounds, findings and statistics never hear of them.
//   - Package unheard finds the outages that have reached nobody (hearing.go). They are problems of this process, not events in a log:
//     there may be nobody whom a mailer could notify.
//   - Every arbiter counts the statistics of each hour, and one of them writes them to the log (package summary). The current
//     hour is saved in the data folder every five minutes and when the arbiter stops. A past hour stays there until the log has
//     it, for a day at most.
//   - If an arbiter can't read the log within 5 s, it starts without it and reads it later.
//   - If a check recovered while no arbiter ran here, the closing event contains how late it may be. For this the arbiter
//     stores regularly in its data folder that it is running. What other nodes saw in the meantime follows from the captured
//     results, if it can read those.
//
// How each round ended is stored for later questions, separately from the decisions. A dismissed round is stored by the first
// arbiter that can, and a round that led to an event by the arbiter of that event. Without a majority, the first 2,048 of them
// wait. Rounds that can't be stored are lost and counted. No decision depends on them.
//
// If results arrive faster than they are judged, the arbiter finishes its rounds, and leaves new ones to the checks' next results. If that
// isn't enough, the bus drops results and logs that. Lost results delay a decision, but never make a wrong one.
//
// # Decisions
//
//   - With more than three arbiters, three at different sites judge, and the others get no results (round/standby.go). Each decides that
//     for itself, by the nodes that it sees. One that hangs is replaced after 15 s, and one that is cut off judges by itself.
//   - If the log has lost events of a check, the arbiter follows the log's leader, and proposes a lost open outage again with the same id
//     (round/rewind.go).
//   - An arbiter whose clock is outvoted proposes 3 s late, so that events get another node's time.
//   - A trouble that ends before it could be committed is dropped, unlike an outage.
//   - Summaries have the intervals in which a check was down or silenced, so no report depends on today's files. All checks share 64
//     compressed messages per hour: with one for each check, a week of 2,000 checks took five times the space, and seconds to read.
//   - The current hour of a backup is restored as records, which each arbiter adds to its own hour (statistics_restored.go).
//     A new or replaced node takes over what the other arbiters have counted (statistics_others.go).
//
// # Rounds that can't be replayed
//
// A round can't be replayed if its input needs more than 256 KiB, if its node restarts after deciding, or if its node dies before storing
// it. Of the rounds without an outage, each node stores 4,000 at once, and then one every two minutes.
package arbiter
