// Package mailer notifies people of outages by mail and through other channels, and operators of troubles of dmonitor itself. Any
// number of mailers may run, and they share the work.
//
// The way of a notification, by file:
//
//	fanout.go         turns each committed event into a notice per recipient, in the work queue NOTICES; see early.go, too
//	people.go         who is notified of what, by their hours and delays and the rotas, as package oncall says; steps.go: later than others
//	dispatcher.go     takes notices from the queue, and starts a mail when package batch says so
//	superseded.go     drops a notice that the queue delivers although it was sent already
//	host.go           makes notices about a host wait for each other, as package batch says
//	thread.go         joins the notices about one outage
//	send.go           makes one attempt for each mail; deliver.go sends it, shorter if the server rejects the text
//	channel.go        sends it to a recipient that is no mail address: through a program or an included channel (package channels)
//	settle.go         takes the notice out of the queue, gives it up, or stores it for the next attempt
//	answers.go        reads who has acknowledged an outage by a button of a message, where the page can't be reached
//	instead.go        notifies others if somebody can't be reached; unreached.go knows who that is
//	verify.go         asks services now and then whether they accept the recipients' settings
//	retries.go        queues stored notices (records in the stream RECORDS) when package backlog says so
//	smtp/replies.go   what each reply of a mail server means, such as a 451
//	bulletins.go      queues what is about no outage and no trouble, such as digests
//	months.go         stores the totals of each month, and sends monthly reports, which package report writes
//	turns.go          reminds people of their turns on call
//	ledger.go         reminders, silences, parents and flapping, as package quiet decides
//	minority*.go      notify people while nothing can be committed or queued, as package told decides; unread.go finds what can't be read
//
// Guarantees:
//
//   - A mailer acknowledges an event only after every recipient's notice is in the queue. A notice leaves the queue only after
//     the mail server has accepted it with a 250, after a recorded failure (refused for good, or GiveUp has passed), or when it
//     is stored as a record. A record is deleted only when its notice is in the queue again, or was sent with another one.
//   - A notice has the same id whichever mailer makes it, and the queue accepts an id once. So an event that is delivered
//     again, or to another mailer, makes no second notice.
//   - After a problem with the mail server, its certificate or our login the mailer tries again with growing delay, and loses
//     nothing. As soon as the server accepts a mail, everything that waits for it is sent (package backlog).
//   - If a notice is given up, or can't be sent for timing.unreached, others get the notice that they would have got themselves. Its id is
//     the same whomever they stand in for, so nobody gets it twice, and recipients who stand in for each other make no loop.
//   - A recipient whose notices wait, and mails that hang, delay nobody else (packages backlog and batch). So a channel that fails
//     delays no mail, and the other way round.
//   - If several checks of a host fail, each recipient gets a mail about the first at once, one with the result of all, and one
//     when they have recovered (batch.Waits). Notices that are held back for that are records, and due within 30 s. If it isn't sure
//     that the recipient knows of the host, a notice is sent at once.
//   - An outage that began and ended before anything could be sent is one message.
//   - The password is sent over TLS or to this host only. It appears in no log, error or record.
//   - In a storm each recipient gets few mails, which name each outage once: the first is sent at once, and notices that follow
//     within a second share a mail (package batch). Each mailer does so by itself, so n mailers may send n mails where one
//     would send one. A notice of a trouble always has a mail of its own, at once.
//   - If two sites agree on an outage and it can't be committed for events.UncommittedAfter, one of the mailers that reach each
//     other notifies people without a majority (package told). They are not notified again when it is committed: before a
//     mailer fans out an event older than 20 s it asks all others whom they have notified. That is on disk, for 30 days, before
//     the others hear of it, and in the log of deliveries. The mailers do the same if the notices of a committed event can't be
//     queued for as long.
//   - Nobody is notified of a check that is silenced, in maintenance, behind parents that are down, or known to be flapping
//     (package quiet). If it is still down when that ends, people are notified then. The log of remarks says so, after the
//     notices are queued.
//   - Nothing is stored for people who are notified later than others: every mailer computes who is due. Whoever was notified that
//     something began is notified of its end.
//
// Limits:
//
//   - People who are due later are notified only while there is a majority. If two mailers notify people of the end of a silence in the
//     moment of a hand-over, both persons on call are notified.
//   - SMTP is at-least-once. Between the server's 250 and the queue's acknowledgement lies an instant: typically under a
//     millisecond, some ten for a mail with many notices, and up to 10 s while the queue elects its leader. If the mailer
//     crashes in that instant, or the connection breaks before the 250 arrives, the mail is sent again with the same
//     Message-ID. There is one exception. If the mail was about many outages and the mailer died in that instant, its notices
//     may be combined differently, in a mail with another Message-ID.
//   - After a member's restart the queue may accept a notice again. So a notice that may have been sent waits up to 12 s for the
//     logs to answer (superseded.go). If they don't, or the first mailer crashed before it recorded the mail, it is sent again.
//   - Without a majority people may be notified twice: by mailers on both sides of a network split, by one that dies between
//     the 250 and its journal, or by two that don't know of each other's nodes. The mail says so. If such an outage ends before
//     there is a majority again, people are notified of its end only if the arbiters commit it.
//   - A mail about many outages is followed by separate mails (or lines) when they close. Their In-Reply-To names the opening
//     as if it had been a mail of its own, and the mail about many lists these among its References (up to 100).
//   - After a 4xx each notice of a mail about many waits by itself, and is combined again with other retries, not with new
//     notices. A 5xx for the recipient fails all of them; after one for the content each half is tried by itself.
//   - Mail addresses and channels have consumers of their own, so two mailers may judge the same event (fanout.go). If a silence begins,
//     or parents fail, in the instant between them, only one kind of recipients is notified that the check is down.
//   - Without a majority nobody is notified instead of another.
//   - If the majority is lost while notices wait for others about their host, they are sent when it is back. The first one about the
//     host was sent before.
//   - Two more kinds of notices wait for the majority: those that a mailer has taken and couldn't send, and those that are still in
//     the queue when another recipient was already notified of their event.
//   - A channel's message may be sent twice for the same reasons as a mail.
//   - The recipients are those that the leader of the configuration knows when the event is fanned out; while it can't be asked
//     the event waits. Somebody who was removed an instant before may still be notified, because early.go doesn't ask the
//     leader. Without a majority they are those last known. A recipient who is removed while a check is down isn't notified
//     that it is up. One who is added then gets a closing mail without an opening one, which explains itself.
//   - While an opening mail is under way, or another mailer holds it, the closing one may overtake it. Then the opening isn't
//     sent any more: the closing mail says since when the check was down. If the closing mail is a retry, it says WAS DOWN.
//   - If nobody fans out an event for GiveUp, people are notified only if its outage is still open: a mailer that is added to
//     an old cluster doesn't mail its history.
package mailer
