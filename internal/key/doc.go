// Package key derives everything from the cluster key. That is one file, the same on every node, and all that is needed
// before nodes trust each other.
//
// # What holds
//
//   - From a key are derived, by HKDF (RFC 5869) with a label for each: a certificate authority for the routes between
//     members, another for the port of the clients, and an account key that signs credentials. All are the same, byte for
//     byte, on every node that has the key, so nothing has to be distributed.
//   - Tokens let operators log in on the page (Token), and people who were notified of an outage acknowledge it (AnswerToken).
//   - Nodes prove at which site they are (SiteProof), so a stolen credential of a prober can't cancel another site's vote.
//   - A key of its own encrypts secrets that all members may know (Seal), such as the tokens of notification channels.
//   - Without the key, nobody passes the handshake of a route, or has a credential that Verify accepts.
//   - A credentials file contains no secret except its own, and only the clients' authority: its owner can't be a member.
//   - Errors, log lines and printed values never contain the key's text or what is derived from it. They show the
//     fingerprint (IDs), which reveals nothing about the key.
//
// # Changing a key
//
// A file may have several lines. All of its keys are accepted. The first is the one in use: it makes this node's own
// certificates and its new credentials. So a key is changed without an interruption in three steps, each of which must be
// complete on every node before the next: add the new key as the second line; make it the first; remove the old line. Nodes
// at two neighbouring steps understand each other. A node that is two steps ahead shows the others a certificate of a key
// that they don't have yet, and they refuse it.
//
// # What does not hold
//
// Nodes with the key ignore the time: they trust each other even if their clocks differ by years. Whoever can read a node's
// memory has the key. A certificate that was shown stays valid until its key is removed; only that removal shuts out
// somebody who had the key.
//
// # Decisions
//
//   - While a key is changed, a member shows clients its new certificate, and short-lived ones in which the other accepted keys vouch for
//     it. Between members there are none: an old key must be worthless there as soon as its line is removed.
//   - The same secret always has the same encrypted text, or each start of a node would look like an edit.
//   - The token that acknowledges an outage is a MAC of recipient, outage and time. So nothing is stored, and any node can check it.
package key
