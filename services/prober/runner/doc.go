// Package runner runs plugins in a process of their own, whose user can't read what the prober can: the cluster key, the mail
// password and the data folder. The prober has a Client; the other process serves one connection with Serve.
//
// Guarantees:
//
//   - A Client behaves like a plugin.Runner: the other process has one, with the prober's own options and PATH. So the contract
//     with plugins is the same.
//   - If the other process is missing, dies or hangs, Client.Run returns a result of status unknown. The Client connects again
//     until it is closed. If that takes long, it reports an urgent problem and offers no plugins.
//   - When the connection ends, Serve kills the plugins that run, and returns.
//   - Serve accepts only the user who owns the socket; see CheckPeer.
//   - The prober doesn't trust what the other process sends, since a plugin can take that process over: a frame has at most
//     frames.MaxFrame bytes, and a run without an answer ends some seconds after its timeout.
//
// A connection carries the frames of package frames in both directions, with kinds of their own, and any number of runs at once.
// Bodies of runs and answers are compact; others are JSON.
//
// # Decisions
//
//   - There is one process for each connection. So plugins end with the service that started them, a process that died is replaced by
//     connecting again, and there are no settings to keep equal.
//   - Its systemd unit uses only restrictions that are made by mounts. Almost all others set NoNewPrivileges, and then no setuid plugin
//     works, on every node at once.
package runner
