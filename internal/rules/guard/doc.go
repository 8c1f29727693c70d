// Package guard decides whether a change of the configuration needs --yes. It is the one guard of dmonitor apply, config drop and
// nodes forget.
//
// Guarantees:
//
//   - It judges the merged configuration before and after the change, so it doesn't matter which source has a file.
//   - It goes by the files, by which senders and jobs have reported, and by the swaps and absences that aren't over. It doesn't go by a
//     channel's health, by who is on call now, or by a node's variables.
//   - A problem that was there before is no damage, unless the change makes it worse.
//   - It judges a sender by sample alerts. They can miss a loss, such as that of the values which match both web* and *-prod.
//
// The package is pure.
//
// A change damages a sender even if it affects only some alerts. Suppose the alerts go to a rota, and a new rule sends those with `team:
// shop` only to a chat. Those alerts lose the rota. If a sender names no recipients, the patterns in alert.d count as well.
//
// To change from one rota to another is no damage. To lose smtp_url is, even if the nodes have DMONITOR_SMTP_URL.
package guard
