// Package scheduler reads one node's configuration directory, publishes its content on the bus, and publishes the jobs of
// all checks when they are due. Every node runs one. One of them at a time, which holds a lease, publishes the jobs for all
// nodes. The others stand by, and each publishes the jobs that its own node misses.
//
// Guarantees:
//
//   - The bus has the directory's content as this node's contribution, which follows its changes (confdir.Watch says how
//     soon). A bad file leaves its previous content in force, also across a restart. An empty directory contributes nothing.
//     While the bus can't be written the change waits and is retried
//     with growing delay. If the bus loses it, it is written again.
//   - What the bus has under this node's name from another directory, or from this one before it was lost as a whole, stays in force as
//     an old source (package source). Files of an emptied folder count as removed if another source has them.
//   - The files themselves are stored as a new version after their content is published, unless a folder of them has vanished.
//   - Each problem of the directory, and each check that two nodes define differently, is logged once until it is gone.
//   - Jobs are published when package plan says that they are due, each to its node, for the nodes that are up. What was due
//     while no scheduler published is not made up for.
//   - When a check goes down or up, the host's other checks run at once, on all nodes. So do those of the other hosts at an address
//     that takes no connections. plan.Siblings bounds that.
//   - When a second host of a group has an outage of a test, that test runs at once on the group's other hosts (plan.Extent).
//   - The scheduler for all nodes holds a lease on the bus. It stops before the lease ends, and another takes over within
//     seconds. For an instant there may be two. They publish the same jobs with the same ids, and a prober runs an id once.
//   - A node runs its checks as long as it is up. If a job for its own prober is due for a second (plan.Grace) and has not
//     arrived, its own scheduler publishes it. That needs no lease and no majority, so it bridges the time until another
//     scheduler takes over, and every time without a majority. See plan.Own for what happens when clocks disagree.
//   - A scheduler that starts without a majority uses the merged configuration that the bus remembers (bus.FollowCatalog).
//     If there is none, it uses its own directory after ten seconds.
//   - Jobs are as accurate as the wall clock of the node that publishes them. See plan.Cursor for what happens when it
//     jumps.
//
// If a scheduler dies but its node's prober doesn't, that prober gets its jobs from the scheduler for all nodes. If that one
// dies too, the prober waits until another takes over.
package scheduler
