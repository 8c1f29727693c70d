// Package outbox decides everything about notifications: who is owed which, when it may be sent, and what it says. It is pure. Inputs and
// the time go into Step, and effects come out of Ready. The mailer and the simulator carry them out.
//
// One table has a row for each notice (table.go). What mailers and logs say goes into it (learn.go, read.go). After each change of a check:
//
//	owed.go     says what is owed: for an event (news.go), while something lasts (owed_lasting.go), if somebody can't be reached
//	            (owed_fallback.go), and at its end (owed_closing.go)
//	store.go    stores it: first the notices, then the remark. Every mailer may, and the queue accepts each id once.
//	permit.go   gets the permit to send: a task from the queue, a claim on a record (wait.go), or a turn without the bus (turn.go)
//	parcel.go   asks the leaders once (check.go), takes along what waits, and keeps the order of the messages about a check
//	storm.go    makes the parcel wait for the end of a pause, while one sender keeps its recipient busy; host.go, for its host's other checks;
//	            server.go, for the other hosts at an address that takes no connections
//	backlog.go  leaves the events of a large storm to the consumer; storm_hand.go keeps its notices in hand instead of in records
//	compose.go  chooses the words, at the moment of sending (send.go)
//	settle.go   records what happened (record.go), and then gives up the permit
//	spared.go   leaves out those who are notified of a parent, if the check has other recipients, too. They hear of what outlasts the
//	            parent, even if one of the others has acknowledged it
//	for.go      watches the bus while an outage waits because of `for`, and asks for turns if the majority is lost
//	age.go      measures for how long a notice has been tried, and says when it gets its last attempt
//	removed.go  ends the retries early for a channel without its file, and says what it is owed if the file comes back
//	doubt.go    marks a message that may have arrived after a later one, and says which correction is owed
//	clock.go    puts the times of other clocks, and of this one before it was set, on this mailer's clock
//
// Escalations, hand-overs, reminders and fallbacks all follow from a check's outages, its rows, the configuration and the time. So nothing is
// stored while people wait. The outbox sees only addresses: internal/rules/oncall turns people and their steps into those.
//
// Logs forget, and copies lag. So a missing row proves nothing, and unless an event is fresh, a mailer asks the leaders before it queues a
// notice. Which mailer goes first is in news.go.
//
// A notice is always in some stream: a mailer writes its next place before it releases the last one. One that must wait becomes a record. As a
// delayed message in the queue it would block its consumer, and nobody could search for it.
//
// Suppose a mailer has just started, or has stood still. The others may have committed and ended what it still holds. So it takes no turn for
// up to 30 s (Timing.Stuck).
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
//  8. A fallback is somebody else. After a missed call it is her unsent steps, or another person. If all miss, it begins again, twice at most.
//  9. Merging loses nothing.
//  10. Nothing is lost. A message is doubled only if its sender died, froze or was cut off between its last check and the record, the
//     server's reply was lost, or the mailers can't hear each other or the logs.
//  11. Nothing repeats without end, whatever any clock says. One event is corrected three times at most. After the third correction of a DOWN,
//     that of an earlier outage's end waits for the recovery, and is given up after a day.
//  12. A storm is a few messages. The first is sent at once, and then the pauses grow to a minute. A check never waits for a storm of alerts.
//     Turns, retries and corrections have no pauses. In a large storm each mailer sends a message of its own, and one of 250 rows or more at once.
//
// While a clock is wrong, its mailer may notify people early, twice, or in spite of a silence. When it is set right, nothing waits for the
// times that it has written. A mailer that starts before those times have come counts their delays from its start. No clock makes a
// mailer give up a notice about what is still down.
//
// # Limits
//
// The promises hold except for these limits. The judge in tests/sim accepts exactly these, under the same names, and counts each. Only a lost
// notification or an untrue last message earns a new rule here. A rare double or a needless correction becomes one more limit.
//
// A message may arrive twice (promise 10):
//
//   - double after a lost reply: the server may have accepted the message, so it is sent again.
//   - double after a crash or freeze: the sender died or froze between its last check and the record.
//   - double after a thaw: a mailer that thaws completes its write of a record, while another one is sending that notice.
//   - double of a cut-off sender: it couldn't keep its permit while its message was under way.
//   - double without the leaders: they didn't answer one of two senders, whose messages were under way at the same time.
//   - double across a split: the second sender could hear neither the first one nor the logs.
//   - double of a silent turn: the server of a turn didn't reply for 15 s, and another mailer sent the same.
//   - double under another id: two arbiters decided the same outage, or one did so before and after its restart, and the sender couldn't
//     read the log that says so.
//
// An older message may arrive after a newer one (promise 1):
//
//   - order of a double: the second copy of a message follows a later message.
//   - order after a lost reply: nobody knew that the newer message had arrived.
//   - order after a crash or freeze: the sender of the older message died or froze after its last check.
//   - order across a split: one sender could hear neither the other one nor the logs.
//   - order of a silent turn: the newer message stopped waiting for a turn whose server didn't reply for 15 s.
//   - order after an edit: the recipient was added or removed meanwhile, and mailers read different configurations.
//   - order after an uncommitted end: a correction takes back an end that was sent by turn, and isn't in the log.
//   - order after an expired task: a slow message was under way while the leaders were away, so another mailer got its task.
//   - order of an impatient end: while the leaders are away, an end waits only 30 s for its beginning.
//   - order of an impatient outage: an outage waits only 30 s for the messages about the one before it.
//   - order of outages in a fault: a node, a link or the bus failed between the beginning of one outage and the message about the next.
//
// The last message may stay untrue, or a beginning may get no end (promises 1 and 2):
//
//   - dead sender: it died before it could tell the others of its message, or queue the correction.
//   - unanswered turn: a message by turn got no reply, and its sender has ended since. Nobody else knew of the attempt.
//   - no journal: the sender's disk had failed, and it restarted before it could tell the others.
//   - no disks: after a message by turn, all nodes died before any of them had a disk that works.
//   - stale warning: a frozen mailer sent a warning after its end. Warnings have no corrections, so the incident stays open.
//
// A message may be late, or missing (promises 3, 6, 7, 8 and 10):
//
//   - late news: while a node, a link, the bus or the recipient's server fails, and for a while afterwards, news may take over 55 s,
//     besides the pause of a storm.
//   - late end: so may the message that a problem is over.
//   - late fallback: while a node, a link, the bus or a substitute's server fails, and for a while afterwards, the fallback may be missing.
//   - late correction: an untrue message stays the last one until its sender can reach the others again.
//   - retry without a majority: a notice that waits as a record isn't sent by turn, except that of an event in a storm or on a dead
//     server which a running mailer has heard. It waits for the majority.
//   - turn in a split: a turn may take over two minutes if nodes start, die or can't hear each other meanwhile.
//   - unread edit: no turn notifies somebody who was added, or put on call, by an edit that no node has read.
//   - missed removal: a node that has missed the removal of a silence goes by that silence. Nobody may hear of a short outage then.
//   - hours by a wrong clock: somebody with hours or in a rota may miss an outage that begins and ends while a clock is wrong.
//   - reminder by a wrong clock: if it shows another turn of a rota as an outage begins, somebody who isn't on call may get no reminders.
//   - retry by a wrong clock: if a notice has failed while all clocks were years behind, its next retry may come after the longest delay.
//   - old by a wrong clock: if all clocks leap over a day ahead during a fault, a problem that is over by then may get no WAS DOWN.
//
// A message may be needless, early, or say too little:
//
//   - needless correction: the message before it said the same, but no mailer could tell which had arrived last (promise 1).
//   - bare end after a turn: an end goes to somebody who got the beginning of another outage of the check by turn (promise 2).
//   - bare end after a lost reply: an end goes to somebody whose beginning got no reply, and never arrived (promise 2).
//   - bare end by a wrong clock: if a mailer starts during an outage, and its clock is years ahead at the end, the deliveries seem expired.
//     So the end goes to everybody who might have got the beginning (promise 2).
//   - second incident: after a fault, a check that flaps may have two incidents (promise 2).
//   - missed silence: during or after a fault, a message may be sent in spite of a silence, maintenance or `for` (promise 3).
//   - unchecked retry: a notice whose first attempt was made during a fault is retried without a new run of its check (promise 4).
//   - unchecked waking: the check's new result, or the end of its outage, didn't come in time, so somebody is woken in doubt (promise 4).
//   - old words: a sender that was cut off hasn't heard of an end or an acknowledgement (promise 5).
//   - escalation by turn: without a majority, somebody may be notified before they are due (promise 6).
//   - missed attempt: a mailer that has missed the first failed attempt counts from when the notice was queued (promise 6).
//   - missed acknowledgement: during or after a fault, an acknowledged outage may escalate (promise 6).
//   - unmerged escalations: those of one host have a message each if their outages began over 1 s apart, or calls are slow (promise 9).
//   - unmerged reminders: those of one host drift apart if clocks differ (promise 9).
//   - unmerged in a fault: escalations and reminders of one host may have a message each if anything has failed (promise 9).
//   - storm that begins anew: a pause that gathers too little ends a storm, and on a mailer whose clock is ahead it ends sooner. If more
//     follows, the first three messages go at once again, so a minute may have three more (promise 12).
package outbox
