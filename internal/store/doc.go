// Package store keeps what nodes share: records and logs on the bus, and journals in a node's data folder. It decides nothing; the rules do.
//
// # Records
//
// A record is the one message on a subject of the stream RECORDS. The table in kinds.go has a row for each kind of record: its name, its
// encoding, its life, what a reader makes of one that it can't read, and its share of the stream. [Record] reads and writes as the row says.
//
//   - Reading from the stream's leader is never behind, and needs a majority. Without one it is an error, and never looks like a missing
//     record. Lists come from any copy unless their comment says otherwise: they need no majority, and may be a moment behind.
//   - Each write needs a majority. A write that names the sequence that it replaces fails with bus.ErrConflict if somebody else was first,
//     so no change is lost. [Record.Update] then reads and decides again. A caller with a loop of its own, such as an arbiter,
//     uses [Record.Put] and tries again in its next round.
//   - After any other error a write may still have been stored, because only the answer may be lost. The caller must bear that: see
//     [MayBeStored].
//   - The stream's leader ends the life of a record by its own clock, up to a second late. What no wrong clock may end has no life.
//   - Operators can read the stream, so callers encrypt what is secret.
//   - Nodes of other releases, and backups, have the same records. So subjects, bytes and lives stay as testdata/records.txt has them.
//
// # Room
//
// The stream has 1,056 MiB, and refuses new records when it is full. The notifications that wait are records, too. So each kind has a share in bytes:
//
//   - An enforced share is kept by the kind's writers. Subjects and headers come on top, and so does what was written since the last pruning.
//   - An estimated share is the number of records in a large cluster, times the size of a usual one. Nothing enforces it.
//
// While every kind keeps to its share, 150,000 usual notifications can wait. That is 200 MiB, and less than their queue has. It is no
// guarantee: alerts with long texts can fill the stream within their limits, and the totals of months grow for ever.
//
// Package watch looks once a minute, and reports a problem when the stream is three quarters full. At 99 % the problem is urgent, and /readyz
// fails. While the stream is full, no notification of an outage is lost:
//
//   - A notification that would wait for a retry stays in the queue NOTICES, and is tried again from there.
//   - One that would wait for its host's other checks, or for a pause in a storm, is sent at once.
//   - One that is a record already can't be claimed. When it is due, a mailer moves it back into the queue.
//   - A phone rings, and each node counts its calls alone. But neither a key nor an OK by SMS acknowledges a call, because that needs a record.
//   - A new alert stays in the arbiters' journals until there is room. After half a minute the mailers notify people of its outage, as they do
//     without a majority. A new warning reaches nobody until there is room.
package store
