// Package quiet decides when people are notified of a check, and when not on purpose. It is pure: the logs, the configuration and the
// time go in; decisions and remarks come out. All mailers have the same book, and may make the same decision at the same time: their
// remarks have the same ids, and are stored once. Package outbox decides who is notified, and knows who was.
//
// Guarantees:
//
//   - People are notified of each open outage, unless somebody has acknowledged it, or something covers it: a silence, a
//     maintenance window, parents that are all down, an earlier notification that the check is flapping, or the check's `for`.
//     When the last cover ends and the check is still down, they are notified then.
//   - After `for`, people get the notice that they would have got without it. An outage that was too short doesn't count towards
//     flapping. One that outlasts the run at the end of its wait is never dropped (Missed). Quiet ignores `for`.
//   - The end of an outage is noted as suppressed only if nobody was notified of the outage, or the check is flapping. In doubt, for
//     example if a mailer died between the notices and the remark, it isn't. A removal never is.
//   - Flapping covers a check only after a notification that it flaps, and only for those who got one (Standing). All outages until
//     the check is steady are one Episode.
//   - Parents cover a check only while all of them are known to be down, only if it failed together with them, and only if each
//     of its recipients is notified of one of them. A parent that isn't checked is never down, and a host in a circle of
//     parents has none. A parent that waits covers no check with a shorter `for`. Parents that keep failing while nobody hears
//     of them don't keep covering a check (blips.go).
//   - While a check is down people get reminders at the interval in its definition, but not under a cover. If it keeps
//     flapping, the reminders say so.
//   - An acknowledgement with an end is undone then, by an ordinary remark. One reminder follows, also if the check has none.
//   - Standing says whether people who become due later may be woken, and from when on their delays count.
//
// A cover may begin after somebody has got the usual notice of an outage. The caller reports each such notice with Notified, and the
// outage then counts as known.
//
// # Rare cases of reminders, short outages, parents and flapping
//
//   - `dmonitor unack` undoes an acknowledgement: reminders start again, at once if a reminder is due.
//   - A reminder that falls into a silence, maintenance or an outage of all parents comes afterwards. Reminders and escalations about one
//     host share a message, and may wait up to 17 s for each other.
//   - What if the majority is lost? `for` is ignored, also for an outage that is already waiting: whoever is on duty then is notified after
//     about 40 s. A node that is cut off from the others does the same.
//   - What if I acknowledge an outage that waits because of `for`? Nobody is notified. After "Remind me", people are notified when both
//     that time and the wait are over.
//   - What if I edit `for` during an outage? The new value applies at once, unless people were already notified.
//   - What if a host's outage is seen before its parent's? All nodes check the parents before anybody is notified. If a parent is up, the
//     wait is one run of its plugin. If no parent replies, the wait is usually 10 s, and 20 s at most.
//   - What if the parent keeps failing, and nobody hears of it? Outages that are too short for its `for` hold back the host's notification
//     for the host's own `for` and one more run at most. Short outages of a silenced parent do so for 30 minutes.
//   - If the fourth outage was sent without a majority, the fifth brings `FLAPPING`.
//   - What if the hours of all recipients are over, such as `2026-12-24 18:00 to 2026-12-26 09:00`? The hours are ignored, so that somebody
//     is notified. `dmonitor validate` reports such hours.
//   - What if I add or edit a file during an outage? The new file applies to the outage. But somebody who would have been due more than a
//     day before the edit gets only reminders.
package quiet

import "time"

// When a check is flapping. People are notified of the first three outages of an hour: one may be a crash, the second the same
// crash after a restart, the third a repair that failed. By then they have had six mails in an hour. The fourth outage has
// nothing new to say but that this goes on, so they are notified of that once, and again only with reminders. Half an hour
// without a change is longer than most services that keep restarting run between two crashes, and short enough to learn of the
// end in the same night.
const (
	FlapsAfter  = 4 // outages of which people are notified; the default
	FlapsWithin = time.Hour
	SteadyAfter = 30 * time.Minute
)

// ParentTimeout is how long the notification of a child's outage waits at most for a check of its parents. A check that is down
// ends with its timeout, usually 10 s; then the parent's outage has to be committed. With longer timeouts people are notified
// in doubt.
const ParentTimeout = 20 * time.Second

// KeepFor is how long the book keeps ended outages. It is also how far back to read the logs at the start; the remarks, back to
// the beginning of the oldest open outage.
const KeepFor = 24 * time.Hour
