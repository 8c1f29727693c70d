// Package retention decides which entries of the logs are removed, and when. It is pure; store.Sweeper carries it out.
//
// The bus could expire entries itself. But each copy would do that by the clock of its own node, even before the node has met the others, and
// without knowing what an entry is about.
//
// Guarantees:
//
//   - An entry stays for its log's Age at least, unless the log is nearly full.
//   - What is open stays: the events, remarks and deliveries of an outage or a trouble, and a silence that isn't over. They go when the end
//     is as old as the log's Age. Of old reminders only the first and the last stay, and of their deliveries each recipient's first and last.
//   - No clock can remove much. Ages are measured against a counted time, which follows the clock at a limited speed (Counter). A node
//     can't tell a clock that is a year ahead from a year of being off, and needn't.
//   - An entry that was stored under a wrong clock doesn't go before those that were stored earlier.
//   - A silence that was made while the clock was ahead doesn't begin again on its date (Misdated).
//
// Limits: after a long pause, entries stay longer than their Age until the counted time has caught up. A log that fills its last tenth within
// an hour drops its oldest entries itself, whether they are open or not. So does a log that is full of open entries.
//
// A clock that is a year ahead for a whole day costs the oldest week.
package retention
