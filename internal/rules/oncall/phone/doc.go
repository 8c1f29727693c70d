// Package phone decides about calls: when a phone rings, what the voice says, and what a key or a reply acknowledges. It is pure.
//
// Each recipient has one Log, which all nodes change by compare-and-swap. A call has no owner: whoever needs it takes its next step. So a
// storm is one call on any number of nodes, and a node that takes over goes on with the call instead of placing it again.
//
// An answered call covers only what its voice has named. One more call follows for the rest of the storm. A call counts
// only if its outages are acknowledged (verdict.go), and an SMS only until Twilio reports that it has failed (sms.go).
//
// # Replies by SMS
//
//   - The reply is `OK`, and the only unacknowledged message is a call that rang out, or an SMS that stayed in Twilio's queue: that
//     acknowledges nothing. dmonitor replies with what is down, and its code.
//   - The reply is `OK`, and the only unacknowledged message was sent just after it: the same, if the phone has had a message about another
//     outage within a day.
//   - A call with `answers: no`, or about a problem of dmonitor itself, is no such message. A message up to a minute after the reply is,
//     because clocks differ.
//
// # Calls
//
//   - `dmonitor status` lists a missed call as `NOT SENT` until somebody else is reached, a later call of hers counts, or the outage is
//     acknowledged, silenced or over. Her own mail isn't enough. A call that didn't get through stays listed.
//   - A storm is one call, or two. The call waits 5 s for more outages, of any host. The voice names three hosts or alerts, and counts the
//     rest. If all break in the same place, the voice says where. After you press 1, it offers later outages. If some still aren't
//     acknowledged, one more call follows a minute after the first.
//   - If Ann misses a call, dmonitor doesn't begin anew for further outages of the same storm. They share her tries, and then go to her
//     next step.
package phone
