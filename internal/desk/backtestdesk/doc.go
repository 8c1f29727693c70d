// Package backtestdesk lets a mailer try a source of the configuration on the last weeks. Users know it as --since. Only a mailer has the code that
// decides notifications, so a command or the API calls Ask, and each mailer runs a Server.
//
//	asker ── request ──► one of the mailers
//	      ◄─ working ─── every second, also while the request waits for its turn
//	      ◄─ fetch ───── for each piece of the proposed source, when its turn has come
//	      ◄─ answer ──── for each piece of the report
//
// The asker replies to each of these. So a source and a report may be larger than a message, a request that waits takes no memory, and each
// side notices if the other one is gone.
//
// Guarantees:
//
//   - Only whoever has the cluster key can ask or listen: no other credentials have a right to the subject. The API checks the role itself.
//   - Nothing is sent to people, and nothing is stored but one entry in the audit. The asker writes it before it returns the report.
//   - A backtest that can't run is an error, and never an empty report. It needs a majority.
//   - The values of secrets and the settings of channels don't travel, not even encrypted, and the runs don't see them.
//   - A mailer runs one backtest at a time. The backtest pauses often, and has a deadline. If it panics, the mailer goes on.
//   - If the mailer is lost, the asker tries once more.
package backtestdesk
