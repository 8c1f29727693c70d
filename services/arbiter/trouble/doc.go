// Package trouble decides when the operators are notified about problems of dmonitor itself: checks are blind, a node is down or keeps
// dying, nothing can be committed, a disk fails or soon will, nodes can't reach each other, a copy stays behind, or a node is too old or offline.
// Like package round it is a state machine without a clock, a network
// or a log of its own: observations and the time go in through Apply, decisions come out.
//
// Guarantees:
//
//   - An event is proposed only if it is true and has been true for its grace (see Rules). A proposal that could not be written
//     is dropped. If it is still true later, there is a new one.
//   - A check that doesn't run because its file has a mistake counts as blind, although it isn't configured.
//   - A check in a silence or maintenance doesn't count as blind, also for the end of that trouble. Its grace begins afterwards.
//   - While a node is offline, no trouble begins about checks from which nodes abstain, or about recipients who can't be reached.
//     An arbiter whose own node knows that it is offline misses no remote prober.
//   - A key has at most one open trouble in the log. An event is proposed as the successor of the last one that this arbiter
//     knows, and the events in the log are adopted, whichever arbiter wrote them. So a trouble is reported once, even across
//     restarts.
//   - After a start, and after a time without a majority, the graces for began events start again. So what a minority believed
//     about the other nodes in the meantime is not written.
//   - The absence of a majority is written to the log when there is one again, and ended, if it was published without a
//     majority; also by an arbiter that restarted in between (Remembered).
//   - The time in which this process stood still doesn't count as time without a majority. So the caller must pass each Tick on time.
//   - A trouble stays open until an arbiter knows better. Checks in an open trouble are presumed blind until enough nodes can run
//     them (see Presumed). A node in an open trouble is down until it reports, or until it was removed: no member lists its
//     address any more, or the log says so (Trouble.Retired).
//   - A node is up if it reports so itself. If it only runs a member of the bus, it is up while the member answers (Members).
//   - A node isn't reported as down by an arbiter that can't reach it while another member can. That is one trouble about the link.
//   - Two arbiters that permanently disagree don't begin and end a trouble in turns. An arbiter that is contradicted by an ended
//     event waits, longer each time.
//
// The caller must accept this: a node that has not reported since the arbiter started is not missed, if the log has nothing about
// it and the caller doesn't remember it from before (Expected).
//
// A State is not safe for concurrent use: one goroutine owns it.
//
// By default the operators hear of a node that is back after 10 s, of two nodes that can't reach each other and of a failing disk after a
// minute, and of a replica that stays behind after ten minutes. News of further blind checks can wait ten minutes.
// The trouble about blind checks ends 30 s after the last check has stopped being blind.
package trouble
