// Package access says who sent a request to the page or the API, and what that person may do.
//
// Guarantees:
//
//   - Tokens, login links and sessions carry a name and no rights. The rights are read from the merged configuration at each request, so
//     an edit in people.d or revoked.d takes effect as soon as the node has it. While no configuration is known, nobody gets in.
//   - Removing a person's file ends her earlier tokens, links and sessions for good. A file that moves to another source ends no token.
//   - A session is a cookie that is encrypted with the cluster key. So it is valid on every node, outlasts restarts, and needs no majority.
//   - A session that another session has begun on a second device has the same rights and the same end. Each of the two logs out alone.
//   - A link that was made on the web page ends with the session that has made it.
//   - A customer (events.Person.IsCustomer) can log in, and has no right but to see her status pages.
//   - A person can end all her other sessions. That leaves her tokens and her calendar feed alone.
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
// # Tokens and groups
//
// A token for a name with a file has the kind dmonitor-person-1, and has no rights without that file. The kind dmonitor-token-1 has the
// role operator, which a file can only lower.
//
// If no source has Ann's file for a while, her sessions end. Her tokens work again if, within an hour, the unchanged file is restored or
// appears in another source. A session of a year then does, too, but only after 30 days.
//
// With single sign-on, a person's own file counts instead of her groups, unless the file is new and has a mistake. The rights of several
// groups add up. The client secret goes in the header, and in the form if the provider refuses that.
//
// Each node counts failed logins and changes for itself.
//
// # Wrong clocks
//
// Suppose the clock shows a time before the node's last run. A revocation with that date would miss newer tokens. So the command revokes
// until the last run, and exits with 1. If the clock is before 2020 and no last run is known, the command writes nothing. With a clock
// before 2020, no command issues a token or credentials, unless a running node knows a better time.
//
// Revoking again never moves the date back. A token that was made with a fast clock has a date in the future. A revocation covers that date
// if the nodes have seen the token in the last 35 days, and most of them are up.
package access
