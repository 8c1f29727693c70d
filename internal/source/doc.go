// Package source turns a configuration folder into a source of the cluster's configuration: a node's own folder, or one that somebody
// applies. It also decides what has to stay in force when a folder is replaced.
//
// Each source is compiled to a contribution, and published in the bucket CONFIG. Its files are stored apart from that (package files), so an
// edit of a node's folder is in force without waiting for them.
//
// Suppose a machine is replaced, and the new one has the same name and an empty folder. Its first contribution would remove all checks of the
// old one. So a source belongs to a folder and not to a name: each data folder has a random Identity. A node that finds another identity under
// its name, or whose folder is lost, first publishes that contribution again as an old source (old.go). If only a part of the folder is
// emptied, emptied.go says what stays.
//
// Two people may apply a folder at the same time, and the pieces that they write would have the same keys. So a lease keeps them apart
// (Exclusively).
//
// # What an old source keeps
//
// If a folder such as hosts.d is emptied, a file stays in force only if no other node or applied folder has it. So a quick fix that
// somebody deletes doesn't override git. Removing single files makes no old source.
//
// An old source gives up a file as soon as a running node or an applied folder has the same edit or a newer one. The old source stays while
// its own copy is newer and differs, or while it alone lists a host in a group.
package source
