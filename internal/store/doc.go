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
// A full stream refuses every write, and the notifications that wait for a retry are records, too. So the kinds that a flood can feed have
// shares, and all shares together leave the notifications as many bytes as their queue has. That is no guarantee: the table says which kinds
// grow beyond a share, with the number of checks, alerts or months. Package watch warns when the stream is three quarters full. A notification
// that the stream refuses isn't lost, but waits in the queue.
package store
