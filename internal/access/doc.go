// Package access says who sent a request to the page or the API, and what that person may do.
//
// Guarantees:
//
//   - Tokens, login links and sessions carry a name and no rights. The rights are read from the merged configuration at each request, so
//     an edit in people.d or revoked.d takes effect as soon as the node has it. While no configuration is known, nobody gets in.
//   - Removing a person's file ends her earlier tokens, links and sessions for good. A file that moves to another source ends no token.
//   - A session is a cookie that is encrypted with the cluster key. So it is valid on every node, outlasts restarts, and needs no majority.
//   - A logout and the use of a link reach all connected nodes at once, and the others when they are connected again.
//   - The address of a calendar feed ends as a token does, and when its owner replaces it. It is checked at the stream's leader, so no node
//     accepts an old one.
//   - Nothing here is a credential for the bus.
//   - Wrong attempts never lock out somebody with a valid token.
//
// Suppose Ann's file is removed, and later somebody else gets a file of that name. Ann's token must not work again. So each node reports the
// people whom it sees leave, and the nodes keep that for as long as a token can last. If the file has only moved, a second report takes the
// first one back (removal.go).
//
// What the caller must accept: while the cluster is split, a node that hasn't heard of a logout still accepts that session, and a node
// without a majority accepts a link that was used on the other side.
//
// # Tokens, failed logins and single sign-on
//
//   - A token `dmonitor-person-1` is made if any node has the name's file. Its rights: those in the file; none without it.
//   - A token `dmonitor-token-1` is made while `people.d` is empty, or with `--operator`. Its rights: an operator's; a file of that name
//     can only lower them, and its removal ends the token.
//   - After 10 failed logins, an address gets one more attempt every 6 seconds. A valid token still works, so strangers can't lock you out.
//     Each node counts for itself, also for the limit on changes.
//   - Moving a file ends no token, such as to git, or to and from the old source of a replaced node. Add the new copy first: if no source
//     has the file for a while, the person's sessions end. Her tokens work again if the file is back unchanged within an hour, by `dmonitor
//     config restore` or in another source. A file that is written anew in the same source, even by `git revert`, needs new tokens.
//   - The person's own file counts instead of any group, unless the file is new and has a mistake. The rights of several groups add up: an
//     operator for all hosts who joins the editors of `@web` can still silence everything, and edits only `@web`. Somebody who comes
//     through a group acts under her address: `bob-at-example-com`. If the address has other signs than dots and the `@`, a fingerprint at
//     the end keeps the name unique.
//   - dmonitor sends the client secret in the header, and in the form if the provider refuses that.
//
// # Revocations under a wrong clock
//
//   - A clock that seems right. Making credentials: works. Revoking: works, and prints the date for you to check.
//   - A clock that is over a day after the node last ran, or the node doubts it. Making credentials: works, and prints the date for you to
//     check. Revoking: the same.
//   - A clock that is before the node last ran. Making credentials: the same. Revoking: revokes until that last run, and exits with 1. Set
//     the clock, and revoke again.
//   - A clock that is before 2020. Making credentials: exits with 1, unless a running node counts on from its last run. Revoking: as above;
//     without a last run, it writes nothing.
package access
