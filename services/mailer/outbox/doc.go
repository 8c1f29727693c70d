// Package outbox decides everything about notifications: who is owed which, when it may be sent, and what it says. It is pure. Inputs and
// the time go into Step, and effects come out of Ready. The mailer and the simulator carry them out.
//
// One table has a row for each notice (table.go). What mailers and logs say goes into it (learn.go, read.go). After each change of a check:
//
//	owed.go     says what is owed: for an event (news.go), while something lasts (owed_lasting.go), and at its end (owed_closing.go)
//	store.go    stores it: first the notices, then the remark. Every mailer may, and the queue accepts each id once.
//	permit.go   gets the permit to send: a task from the queue, a claim on a record (wait.go), or a turn without the bus (turn.go)
//	parcel.go   asks the leaders once (check.go), takes along what waits, and keeps the order of the messages about a check
//	compose.go  chooses the words, at the moment of sending (send.go)
//	settle.go   records what happened (record.go), and then gives up the permit
//
// The promises, for each recipient. tests/sim checks them from the inboxes alone.
//
//  1. The last message is true. Messages about one check arrive in order. If a stale one slips out, a correction follows it.
//  2. What we open, we close. The end goes to exactly those who got the beginning. Whoever missed the beginning gets one WAS DOWN.
//  3. What is suppressed isn't dropped: it is sent when the reason ends, if it still holds.
//  4. The check runs once more before somebody is woken late.
//  5. The words are chosen at sending.
//  6. Escalation counts from the first notification, or from its first failed attempt.
//  7. Whoever comes on call hears of open outages that nobody has acknowledged.
//  8. A fallback is somebody else.
//  9. Merging loses nothing.
//  10. Nothing is lost. A message is doubled only if its sender died, froze or was cut off between its last check and the record, the
//     server's reply was lost, the mailers can't hear each other or the logs, or a mailer of an older version takes part.
package outbox
