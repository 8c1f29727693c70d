// Package admit decides which checks a node runs now, which it stops or drops, and whether it starved a plugin. It is pure: time is an
// argument, and the prober has the lock.
//
// Requests wait in lines. A line has one owner (a source or an editor), one plugin and one pace. These things can be short:
//
//   - Slots for programs (slots.go). The owner that holds the fewest goes first, and then its line that holds the fewest for its weight. If all
//     slots are taken, the youngest run of whoever holds the most is stopped, and waits again.
//   - Room to wait for hosts (pool.go). An included plugin takes no program's slot, but some memory and open files. That allows thousands of
//     runs at once. If they are too few, or people have set a lower limit, they are shared and taken away like slots.
//     The room shrinks while the worker has too much memory, or the arbiters begin rounds late. A storm also gets no retries (throttle.go).
//   - The processor (processor.go). Two plugins for each core may compute at once. A plugin that sleeps doesn't count, nor does an included
//     one. Nothing estimates the machine's speed: if a quota or other processes slow the plugins, they compute for longer, and fewer start.
//   - The worker's core (worker.go). While the process that runs the included plugins is short of processor time, fewer of them may begin
//     at once, and the owner that has had the fewest runs goes first.
//   - Memory. Plugins that are known to need much get half of the machine's. Most can't be measured, so that half also caps the slots of
//     plugins that run as programs, at 16 MB each, or more if they were seen to take more.
//
// # Decisions
//
//   - Plugins keep their priority. With a lower one, any other busy process on the machine would starve them.
//   - The order in a line depends only on the check and the job's due time. So overloaded nodes choose the same checks without talking,
//     and a new name or a restart gains nothing.
//   - The newest confirmation goes first. If the oldest did, all of them would end after their rounds.
//   - One run can't tell a plugin that spins from one that is starved. So the job after a starved run gets more time (blame.go).
//   - No measurement tells a real FAIL from that of a plugin with a time limit of its own, and its words don't either. If other processes
//     push it over that limit again and again, a FAIL counts in the end. The alternative is a busy node that never reports an outage.
//
// # What an overload costs
//
// If many hosts hang, 99 % of the checks that take under a second still start within a tenth of their interval. That needs three slots or
// more, besides the reserve.
//
// A run that was stopped is repeated, so a plugin may start twice for one job. A check that can't start within its interval is unknown.
// Such checks take turns, so their outages and recoveries can be minutes late.
//
// On Linux, a run is also unknown if it times out because it has waited for a processor. The next job gets a longer timeout, up to ten
// minutes, so a host that hangs is still DOWN. If the plugin reports FAIL after such a wait, the first FAIL is unknown, or the first ten if
// it has waited for over a second.
//
// A fifth of the slots for programs is kept for quick checks and confirmations. A plugin that was seen to take over 16 MB counts several
// times.
package admit
