// Package source turns a configuration folder into a source of the cluster's configuration: a node's own folder, or one that somebody
// applies. It also decides what has to stay in force when a folder is replaced.
//
// Each source is compiled to a contribution, and published in the bucket CONFIG. Its files are stored apart from that (package files), so an
// edit of a node's folder is in force without waiting for them.
//
// Suppose a machine is replaced, and the new one has the same name and an empty folder. Its first contribution would remove all checks of the
// old one. So a source belongs to a folder and not to a name: each data folder has a random Identity. A node that finds another identity under
// its name, or whose folder is lost, first publishes that contribution again as an old source (old.go). If only a part of the folder is
// emptied, emptied.go says what stays. Nodes of format 3 know no kinds of sources, and take an old or applied one for that of a retired node.
//
// Two people may apply a folder at the same time, and the pieces that they write would have the same keys. So a lease keeps them apart
// (Exclusively).
//
// # Emptied folders and old sources
//
//   - If you empty the configuration folder, or a folder in it such as `hosts.d`, each of its files is judged by itself. It counts as
//     removed if an applied folder or another node has the file, even an older one, or if an applied folder has its check in a group. So a
//     quick fix that you delete doesn't override git. If nobody else has the file, it stays in force.
//   - As soon as a node or an applied folder has a check, recipient, rota, person or status page, the old source gives up its own copy, so
//     you can edit or remove that file as usual. The old source stays in two cases: its copy of a file is newer and differs, which
//     `dmonitor status` shows as a conflict; or it lists a host in a group, and no other source does.
//   - Removing single files makes no old source, even if you remove the last host, recipient or person.
//   - A running node can restore files after losing its majority, but not if it has started without a majority.
package source
