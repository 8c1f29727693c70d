// Package quiet decides when people are notified of a check, and when not on purpose. It is pure: the logs, the configuration and the
// time go in; decisions and remarks come out. All mailers have the same book, and may make the same decision at the same time: their
// remarks have the same ids, and are stored once. Package outbox decides who is notified, and knows who was.
//
// Guarantees:
//
//   - People are notified of each open outage, unless somebody has acknowledged it, or something covers it: a silence, a
//     maintenance window, parents that are all down, an earlier notification that the check is flapping, or the check's `for`.
//     When the last cover ends and the check is still down, they are notified then.
//   - After `for`, people get the notice that they would have got without it. An outage that outlasts the run at the end of its wait
//     is never dropped (Missed). Quiet ignores `for`.
//   - The end of an outage is noted as suppressed only if nobody was notified of the outage, or the check is flapping. In doubt, for
//     example if a mailer died between the notices and the remark, it isn't. A removal never is.
//   - Flapping covers a check only after a notification that it flaps, and only for those who got one (Standing).
//   - Parents cover a check only while all of them are known to be down, only if it failed together with them, and only if each
//     of its recipients is notified of one of them; if only some are, see parents_some.go. A parent that isn't checked is never down, and a host in a circle of
//     parents has none. A parent that waits covers no check with a shorter `for`. Parents that keep failing while nobody hears
//     of them don't keep covering a check (blips.go). Those that stand for the way to a host stop covering when it has answered for 10
//     minutes (parents_answer.go). After their recovery a check waits its `for` again, and an alert gets 6 minutes to resolve.
//   - While a check is down people get reminders at the interval in its definition. One that is due under a cover comes when the cover
//     ends. If the check keeps flapping, the reminders say so.
//   - An acknowledgement with an end is undone then, by an ordinary remark. One reminder follows, also if the check has none.
//   - Standing says whether people who become due later may be woken, and from when on their delays count. If the check keeps
//     crashing, HeadStart shortens those delays.
//
// A cover may begin after somebody has got the usual notice of an outage. The caller reports each such notice with Notified, and the
// outage then counts as known.
//
// # While an outage waits
//
// An edit of `for` applies at once to an outage that waits. If somebody acknowledges that outage, nobody is notified. After "Remind me",
// people are notified when both that time and the wait are over. Without a majority, `for` is ignored.
//
// Suppose a parent keeps failing, each time too briefly for its `for`. That delays the host's notification by at most the host's own `for`
// and one more run, or by twice that `for`. Short outages of a silenced parent delay it by up to 30 minutes.
//
// # Acknowledgements
//
// An outage that somebody has acknowledged stays hers, but a link or a button takes over from "Remind me". Asking for a reminder again
// moves the end, and a plain acknowledgement removes it.
//
// In a crash loop, a host or a pattern selects an outage that has ended if its check has crashed at least twice, or nothing is down there.
// After the acknowledgement, each outage counts alone. Time adds up again when the check has been up for 5 minutes, when "Remind me" ends,
// when the acknowledgement is undone, or after a day.
//
// # Flapping
//
// Only outages of which somebody was notified count, so one that was too short for `for` doesn't. If the fourth was sent without a majority,
// the fifth brings FLAPPING. The outages under that cover are one Episode.
//
// The cover and the Episode end when nothing has changed for 30 minutes. An outage that lasts 5 minutes ends both with a reminder, at most
// once in 30 minutes. A new crash loop that adds up to 5 minutes brings FLAPPING again. A step or a person that becomes due under the cover
// doesn't wait. Calls that everybody has missed aren't repeated while the check is flapping. A parent that is flapping covers an outage for
// 30 minutes at most.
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
// ends with its timeout, usually 10 s, retries included; then the parent's outage has to be committed. With longer timeouts people are notified
// in doubt.
const ParentTimeout = 20 * time.Second

// ChildLag is how much later than an interval and a timeout after its parents a check may be found down, and still have failed with them.
// If the check hangs, its retries take up to 10 s, and then the other nodes have to confirm it.
const ChildLag = 30 * time.Second

// KeepFor is how long the book keeps ended outages. It is also how far back to read the logs at the start; the remarks, back to
// the beginning of the oldest open outage.
const KeepFor = 24 * time.Hour
