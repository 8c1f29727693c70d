// Package phone decides about calls: when a phone rings, what the voice says, and what a key or a reply acknowledges. It is pure.
//
// Each recipient has one Log, which all nodes change by compare-and-swap. A call has no owner: whoever needs it takes its next step. So a
// storm is one call on any number of nodes, and a node that takes over goes on with the call instead of placing it again. While
// the log can't be stored, as in an election, each node goes on with its own copy, so two nodes may both dial.
//
// An answered call covers only what its voice has named. One more call follows for the rest of the storm. A call counts
// only if its outages are acknowledged (verdict.go), and an SMS only until Twilio reports that it has failed (sms.go).
//
// A call waits 5 s for more outages. If Ann misses it, further outages of that storm share her tries, and then go to her next step.
//
// # Replies by SMS
//
// A bare OK must not acknowledge an outage that Ann hasn't heard of. Suppose the only open message is a call that rang out, or an SMS that
// is still in Twilio's queue. Then OK acknowledges nothing, and dmonitor replies with what is down, and its code.
//
// Clocks differ, so OK may also mean a message that is dated up to a minute after it. But if the phone has had a message about another
// outage within a day, Ann may mean that one, and she gets the code instead.
//
// If OK could mean several messages, she gets the codes of the newest five. We reply at most once for each of our messages.
//
// # What counts as reached
//
// A call that hasn't begun to ring after 55 s is missed. An answer is enough where nobody could acknowledge: with `answers: no`, without a
// cluster key or a majority, for a test, and for a problem of dmonitor itself. The phone rings again only while less than half of
// `per_hour` is used. All nodes count together, unless there is no majority. The voice names three hosts or alerts, and counts the rest.
//
// An SMS counts as not sent if Twilio reports undelivered or failed within an hour, or still has it queued after three minutes. If Twilio
// refuses the number, the SMS is given up. If it refuses the login or the sender, or doesn't answer, the SMS is tried for a day.
package phone
