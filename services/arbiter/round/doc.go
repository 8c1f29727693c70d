// Package round decides whether a check is down. It is a state machine without a clock, a network or a log of its own.
// Results, presence, the configuration, committed events and the time go in through Apply. Decisions come out, with their
// reasons and votes. The same inputs in the same order lead to the same decisions.
//
// Guarantees:
//
//   - An outage is proposed only if Agree different sites vote DOWN in the same round, with results that arrived between the
//     start of the round and its deadline. The event contains those votes.
//   - The time of arrival counts, not the node's clock. A result that arrived before the round is no vote in it. A result
//     that arrives a second time (with the same id) is never a vote. Nor is one that was overtaken: its node sent it before
//     another result that has decided the last committed event.
//   - A node that abstains, doesn't answer or is down has no vote. Nodes that stop neither open nor close an outage: a site
//     whose last vote was DOWN counts as possibly down until it has not voted for ForgetAfter, or is gone for good (Forgotten).
//   - A node whose vote turns DOWN starts a round. If that is dismissed, its regular runs start no more while all other sites
//     pass theirs. Otherwise it backs off. It always starts one if the latest votes of Agree sites are DOWN.
//   - A site that hears nothing from a private address, and has never reached the host, is an outsider (package standing). Its DOWN vote counts
//     only if no site has reached the host, or if one that has votes DOWN and none votes UP. It keeps no outage open. While no site that has
//     reached the host can run the check, the check is blind.
//   - If the other sites are remote probers, and their votes are a minute overdue, the site in the definition's Fallback decides alone
//     (fallback.go). The check isn't blind while that site can run it.
//   - Opened and closed events alternate. While a proposal is being written, there is no second one for the same check.
//   - If a decision can't be committed for events.UncommittedAfter and at least two nodes have voted, it is published as
//     uncommitted (Uncommitted). That is repeated every 5 s until an event of the check is committed or the check is removed.
//     One vote is enough only if Agree is 1: a node that hears no other one probably has a problem itself.
//     A decision that only waits behind others which the log accepts isn't published (Backlog).
//   - An event that was published as uncommitted before a restart (Remembered) is proposed unchanged, unless the log has a
//     newer event of the check. So the opposite event can follow once there is a majority.
//   - A closed event contains how late it may be (Outage.Gap). That is set if the check wasn't run for longer than usual,
//     because the arbiter's process was not running, and no node has voted DOWN since. Known results of other nodes count.
//   - An event has the true time of its decision, as far as the caller knows it at each attempt (Correct). It never ends before it began.
//   - The log is right. An event with a newer sequence replaces whatever this arbiter believed, proposed or was asking.
//
// All nodes of a site have one vote together. If one of them reports UP and another one DOWN, the site is no witness of an outage
// (events.Sites).
//
// A process that was paused finds many results in its sockets, and all of them seem new. So the caller asks a Door which results count as
// votes.
//
// How a round ended comes with the decision (Ended). It includes a tape of all inputs, so that Replay can decide the round
// again. The same code has the same outcome. A round uses the clock as it was at its start.
//
// The caller must accept this: a decision that could not be written is proposed again until it is written or another event
// is, even if all sites vote UP by then. Two sites really saw the check down, so people are notified. The closed event
// follows.
//
// A check that is removed from the configuration while it is down can't be closed, because no node votes UP. Its outage ends
// with a removed event after RemovedAfter. The caller first makes sure that the stored configuration doesn't have the check.
//
// A State is not safe for concurrent use: one goroutine owns it.
package round
