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
// # What the server does, and what follows
//
//   - It passes a client's JWT to the gate (gate.go) only if it trusts an operator. So it trusts one whose seed is thrown away, and clients
//     stay in the global account, where the streams are (users.go).
//   - It treats an empty list of allowed subscriptions as all, and allows a.> if a.* is allowed. So the gate also denies explicitly.
//   - It can't close a route that this member dialled. Setting a list of pinned certificates does, and the list is removed at once.
//     keyed.go remembers each connection's certificate, to find those of a key that was removed.
//   - It sends a reply to whatever subject a request names, except JetStream's own. So probers and readers may send no request that is
//     answered. Operators have an account of their own, which forwards exactly the requests that the commands need, with the prefix
//     _dmonitor.api. for JetStream. They can't create consumers, because whoever creates one chooses where it delivers.
//   - It closes both connections if two members call each other at the same moment, on a long line for minutes. So one of them answers late
//     (crossing.go).
package embed
