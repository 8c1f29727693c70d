// Package files has the files of a source as the cluster keeps them: it reads them from a folder, packs and compares them, and writes
// them back.
//
// A folder is divided into Slots, by a hash of each host's name. An edit changes one slot, so only that one is read and stored again.
//
// A version is the slots that have changed, packed and encrypted, in the stream RECORDS. A
// stream of its own would be one more Raft group on every idle node.
package files
