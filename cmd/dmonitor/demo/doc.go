// Package demo shows dmonitor on one machine: three real `dmonitor run` processes, a host and a group that go down, a shop that
// stays up, and an inbox, all on loopback and on free ports.
//
// Guarantees:
//
//   - Nothing is simulated: the nodes are separate processes that are really killed, the host really stops answering, and the mails
//     really arrive by SMTP. The demo prints only what it has seen on the bus and in the inbox.
//   - If anything happens differently than expected, the demo fails with an error that names what was expected.
//   - When the demo ends, however it ends, its nodes end too, and its folder is removed.
package demo
