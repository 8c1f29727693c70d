// Package apply replaces an applied source of the configuration with a folder, as a whole or not at all. The command and the API share it.
//
// A Folder comes from a disk or from a tar file, and has only what dmonitor reads. plan decides what it would change, and what speaks
// against it; package guard says what needs --yes. Checkout applies the same rules without a cluster.
//
// An Applier carries a plan out, under the lease for all writers of such sources:
//
//  1. It stores the files as a pending version. If the newest version has them already, it writes the audit's entry instead.
//  2. It publishes the contribution, which names that version. This one write puts the folder in force.
//  3. It marks the version as no longer pending.
//
// If the writer dies before step 2, readers and the next writer leave the pending version out; if it dies later, they count it. See
// store.History.Settled.
package apply
