// Package mailer notifies people of outages by mail and through other channels, and operators of problems of dmonitor itself. Any number of
// mailers may run, and they share the work.
//
// Package outbox decides everything, and has the promises. This package is its shell:
//
//	loop.go       one goroutine owns the state
//	inputs.go     what the bus delivers goes in
//	effects.go    what comes out is carried out by workers, which decide nothing; read.go reads, journal.go writes to the disk
//	slots.go      limits the calls on the bus that are under way; backlog.go takes events only as fast as their notices are sent
//	deliver.go    sends a mail (package smtp); channel.go sends through an included channel or a program
//	bulletins.go  writes what is about no outage: warnings, reports, reminders of turns on call
//	answers.go    reads who has pressed a button of a message; verify.go and trial.go test the way to a recipient
//
// A bot allows only one reader. So one mailer, which holds a lease, reads the buttons that people press in ntfy and Telegram. It also reads the
// replies by SMS (replies.go).
//
// The mail server's password is sent over TLS or to this host only. It appears in no log, error or record.
//
// Limits:
//
//   - SMTP and webhooks are at-least-once: promise 10 names the cases of a double. It has the same Message-ID, unless it is combined with
//     other notices. If nobody heard of the first copy, and the queue needs over 30 s to hand it out again, it can follow a later message.
//   - Without a majority only events are sent. Escalations, reminders, substitutes, and what waits as a record wait for the majority.
//   - A turn whose server is silent for 20 seconds may be doubled from the queue.
//   - A stale message gets no correction if its sender dies before it can queue one, or if it is a warning.
//   - A mailer that has missed the first failed attempt counts an escalation from when the notice was queued, so it may come early.
//   - A turn that gets no answer from the leaders may send what another mailer sends from the queue at the same time.
//   - While the log of outages has no leader, two outages of a check may be taken for one. Then one message ends both. If they began less
//     than a minute apart, the second DOWN may wait for the majority.
//   - Escalations about one host that are due more than 2 s apart may have a message each.
//   - Each mailer combines what it holds. So in a storm n mailers may send n mails where one would send one.
//   - A notification is given up when it has been tried for a day; a mail after a week, if the server takes none. Outages that ended over a
//     day ago get no new notifications.
//
// # Round trips
//
// Between the first FAIL and a mail, nobody asks a leader anything. What remains depends on the step before it:
//
//   - The FAIL travels to a second node, which runs the check.
//   - Three commits follow: the event, its notice, and the handing out of that notice, which is the permit to send it. Each takes the
//     leader's round trip to its nearest majority. The messages also travel to that leader and back, twice at most.
//   - The conversation with the mail server takes five to ten round trips. So the mailer that is nearest to it gets the notice (rank).
//
// # Storms
//
// A storm begins with the fourth host or alert in quick succession. It is over when nothing has come during a pause, and for 10 s after it.
// An alert with a new name skips the pause, at most five times in a storm. If the node that should end a pause has died, another one does
// so 15 s later. Without a majority there are no pauses. DOWN and UP notifications that were waiting are then sent within about a minute,
// unless all nodes have restarted.
//
// # Removed recipients
//
// If the file of an included channel is removed, its notifications are given up after a minute. If the file comes back, the channel hears
// of the outages that still last, and of the end of those that it knew. STEADY is tried for a day. Mail addresses and programs need no
// file, so they are tried for a day.
//
// # A mail server that fails
//
// After 45 s without a reply, a mail is retried, first by another node. Then the mailer waits 5 minutes for a reply, and 10 after the
// mail's text. If a filter rejects the text, a shorter mail follows at once: without the plugins' output, and then with only host, test and
// state. Further rejections are retried and reported.
//
// Mailers test the login at their start, and after 5 minutes without a mail. A refusal is urgent at once. A missing connection is reported
// after 30 s, and is urgent after 2 minutes. A refused recipient is urgent only if nobody else can be notified. If so many notifications
// wait that their space (about 1 GiB) is used up, none is dropped, and that is reported.
//
// # Edits and large storms
//
// Somebody whom an edit adds during an outage, and who would have been due over a day ago, gets only reminders. While over 1,000 outages
// are open, notifications say so, instead of how far the outages reach.
package mailer
