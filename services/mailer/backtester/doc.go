// Package backtester runs a stored history through the real outbox: one mailer, on a bus that never fails, with a clock that jumps to whatever
// is due next. It is pure, sends nothing, and has no rule about who is notified. The same history and files always give the same run.
//
//	files.go    makes a configuration count as if it had always been in force
//	plot.go     lists the outages, alerts and warnings of a history, and asks the senders' rules what each alert is
//	world.go    has the clock, and lets these happen, with their silences and acknowledgements
//	bus.go      carries out what the outbox asks for
//	inbox.go    writes down who gets which message, and why nobody does
//	gaps*.go    name the changes that can't be tried on the past
//
// # What is taken for granted
//
//   - Outages begin and end when they did. A check that is run once more answers as the history says. In truth that run may have found
//     it up, as much as an interval before its next regular one did.
//   - Every message arrives at once. Every call wakes somebody, also if nobody acknowledges it: so there are no further tries, rounds or
//     substitutes, while later steps and delays come as usual. The limits of calls and SMS in an hour don't apply.
//   - Silences begin and end when they did. Swaps and absences are those in the configuration.
//   - An acknowledgement comes as long after the first notification of a person as it did, whoever that is now. So it doesn't come if
//     no person is notified. One from before any such notification stays at its time. The same holds for undoing it, and for its end.
//   - The files have always been in force. People who take turns did so before their first turn, too, unless that is still to
//     come in a rota that has begun. Dates stay as they are.
//
// # Limits
//
//   - Real mailers are some seconds earlier or later. If two things are due in the same second, they may take them in another order.
//   - Suppose nobody is due at once, and a silence, maintenance or a parent's cover begins within 21 s of the outage. In a cluster, another
//     mailer may look at the outage only then, and take it for suppressed from its beginning. So its delays count from the end of that
//     cover, and it doesn't count towards flapping. A run has no such mailer.
//   - If a parent's cover follows a silence while nobody is due, a mailer may note it before or after the parent's recovery. Only in the
//     second case does the rest of that outage shorten the delays of the next one.
//   - While a notice waits for its host, only its own mailer counts it towards a storm. So a run may have pauses that a cluster doesn't,
//     or lack those that a cluster has.
//   - If a call stays silent because somebody has just acknowledged the outage, or an outage of a flapping check has just ended, a run lacks
//     the reminder that makes up for it later.
//   - Only notifications of outages are run: no warnings, digests, reports, reminders of turns or problems of dmonitor itself.
//   - Of the time before the history, only backtest.LeadIn counts. A check that has flapped for longer begins to flap anew.
//   - A warning that becomes an outage is one of its own, also if a real outage of that alert followed it at once. One that has ended has
//     no labels any more, so it stays a warning if a rule asks for labels.
//   - Whatever the gaps name: a run can't know which outages another condition would have had, nor alerts that aren't stored.
package backtester
