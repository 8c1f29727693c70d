// Package acme gets and renews the certificates of https: auto, one for each name.
//
//   - Only configured names get a certificate, as soon as they appear. Each name has its own record, lease and pauses, so one that fails
//     holds up no other.
//   - The holder of a name's lease orders. It stores the attempt before it asks the authority, so neither a crash nor another node can
//     shorten a pause. It stores the challenge before it accepts it, so every node can answer.
//   - Records are encrypted with the cluster key. Each node keeps a copy in memory and on disk, and serves from that copy without a majority.
//     It writes the copy back if the cluster's record is missing, older, or has another key. So a change of the key or a restore loses nothing.
//   - A name that fails twice, or is overdue, is a problem of every node. The arbiters notify the operators.
//
// If a node dies after the authority has issued a certificate and before it has stored it, another one is ordered.
//
// # Renewals and retries
//
// A certificate is renewed when a third of its life is left, or half if it lasts less than ten days.
//
// After a failed challenge, the node tries the other port 10 s later. Then the pauses grow from 5 minutes to 4 hours. They are shorter for
// a short-lived certificate. The operators are notified after ten minutes, when a twelfth of the certificate's life is left, and when it
// has expired.
package acme
