// Package editor makes, changes, tries and deletes the checks that are stored in the cluster. The API, the page and the command line use it.
//
// Guarantees:
//
//   - The store is the truth. Package publish puts it in force.
//   - A file always wins. Writing a check that a file defines is refused, and a stored check isn't published while a file defines it.
//   - Each stored change reaches the audit, also if its writer died or got an error.
//   - Of two writers who name the same revision, one is refused.
//   - Every stored check but a heartbeat runs as events.RestrictedPlugin. This package refuses early what that plugin would refuse. The
//     plugin on each node has the last word, and nodes that lack it abstain.
//   - A stored check may name one group. Its host is in that group while the check is stored, also if it is paused, or a file has replaced
//     it. Only an editor of all hosts changes that.
//   - A person with a limit changes no check whose outage could suppress notifications about a host beyond that limit.
//
// What may go wrong: after an error that is no refusal, a change may or may not be stored. Without a majority nothing can be read or
// changed, while the published checks go on running.
package editor
