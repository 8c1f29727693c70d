// Package prober runs plugins: it receives jobs and confirmations from the bus and publishes their results.
//
// Guarantees:
//
//   - A job or confirmation whose id arrived in the last ten minutes is not run again. A node that runs more than 50 checks a
//     second remembers the last 32,768 ids, which are those of the last eleven seconds at 3,000 checks a second.
//   - At most 64 plugins run as programs at once, and a quarter more, which is reserved for confirmations, quick checks, and
//     whoever has less than a fair share. About two for each core compute at once. Options.Concurrency sets another limit, for all plugins.
//   - Otherwise included plugins wait only while memory or open files are short, or the processor time of the arbiters or of their
//     worker (on Linux). In a busy worker, owners get equal numbers of runs.
//   - A check that fails is tried again before the node votes DOWN, as package retry decides. All tries of a run make one result.
//   - A run is unknown if the node's own uplink or resolver may be to blame for its failure, as package uplink/proof decides.
//   - A timeout has no result if a try of the same check that began later was up meanwhile.
//   - Slots and processor time are shared equally between owners (sources and editors), and then between an owner's plugins. Among
//     those, confirmations and quick checks get the most slots, and hanging checks the fewest. Package admit decides all that.
//   - However many hosts hang, 99 % of the checks that take less than a second start within a tenth of their interval. For that, a
//     run that holds more than its share may be stopped; it runs again later. This needs four slots in all.
//   - What can't run in time is dropped: a job after its interval, a confirmation half a second after its timeout (the
//     arbiter's round is almost over then), and, while 8,192 requests or 8 MiB of them wait, one of the owner that has the most.
//     Presence.Late counts it. Within about a second the prober publishes a result of status unknown with the reason: this node
//     abstains. Every request gets one result at most, run or not, so an overload puts no more on the bus than normal work.
//   - While this process's notifications are behind, checks that have failed lately run in every second interval only (backlog.go).
//   - If a plugin times out or fails because it waited for a processor, its result is unknown, too, and the next job gets more time, up to
//     ten minutes. A host that really fails or hangs is DOWN after about a dozen runs at most. That needs Linux.
//   - If a check fails at one of a name's addresses, the node tries them all once, after it has published the result. That takes no slot, isn't
//     begun while requests wait, and only adds evidence to later results. Package others has the limits.
//   - A job names secrets, and never has their values. They go to the plugin alone, and are masked in its result. Without them
//     the plugin doesn't run, and the result is unknown.
//   - If a try ends more than a second after its timeout, its result is unknown: this node was suspended or frozen meanwhile.
//   - The node publishes its presence each second, and once more when it leaves. The presence lists the plugins that exist, as
//     of the last three seconds.
//   - When Run returns, no plugin that it started is running (except those that SIGKILL can't end), and no goroutine is left.
//   - If two processes use one node's name, the one that started later stops with ErrNameTaken after about five seconds; the
//     other one goes on and logs it.
//
// What may go wrong: results and presence are plain messages. While the bus is not connected they are lost. That is right for
// results: nobody may count them later.
//
// # Decisions
//
//   - A result that only repeats that a check is up waits up to half a second for others, if there are many; at intervals of
//     10 s or more, it waits for the next presence (outbox.go). Each message on its own wakes every member several times.
//   - The parent sets a plugin's limits just after its start. A wrapper would cost half as much again as the plugin.
//   - A node doesn't offer a plugin that can't work there (plugin.SelfTest). If every node lacked the same right, all would agree on an
//     outage of everything.
//   - A fault of the worker is never a vote: the prober repeats its checks, or abstains. The worker must reply to pings, and reports how
//     long it stood still during each check.
package prober
