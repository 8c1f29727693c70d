// Package embed runs a member of the bus inside this process: a NATS server with JetStream. If there is one node, it is
// standalone; if there are several, it is a member of a cluster. No other package of dmonitor knows the server's code.
//
// Guarantees:
//
//   - Everything that JetStream has acknowledged is synced to this member's disk, whatever happens to the process.
//   - A data folder serves one process. It is locked as long as the server runs, because two servers on one folder lose
//     messages without an error. Standalone and clustered stores have separate folders, because a cluster deletes what it finds
//     in a folder that it didn't write.
//   - A change of the mode loses nothing. A node that is alone takes over what it stored in a cluster. For a member of a
//     cluster, Server.Old opens what it stored while it was alone, and package bus carries that over. Folders are copied or
//     read, and then set aside, never deleted.
//   - A file that can't be opened stays as it is. Start fails and names it, unless the disk is at fault, or only a consumer's position is
//     damaged: then the member runs, and WriteError says why it doesn't store. Of a file of messages, only the beginning is examined.
//   - Only this process may use the system account, which may remove members.
//   - Without a cluster key, the server listens only on loopback addresses, unless Options.Insecure allows others.
//   - A member doesn't start if another one has its name. If both start at the same moment, both stop (Failed). A cluster in
//     which two members share a name would count one vote twice.
//
// Start is quick and waits for no other member. The first formation of a cluster needs all members in Options.Nodes; later
// starts need a majority of them. The list of members may change while the server runs (SetNodes), but not from one to several
// or back.
//
// Much of this package works around quirks of the server. docs/development/nats.md lists them, each with its test.
package embed
