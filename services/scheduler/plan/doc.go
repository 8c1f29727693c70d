// Package plan decides when each node runs each check. It is a pure function of the checks, the nodes and the wall clock.
//
// Guarantees:
//
//   - A node runs a check once per interval. N nodes run it N times per interval, evenly spread: of nodes sorted by name,
//     the k-th is k/N of the interval later than the first.
//   - Every scheduler computes the same jobs with the same ids, so two schedulers at once do no harm: a prober runs an id
//     once.
//   - The moment depends on the check's own name and interval and on the nodes that run it, on no other check: a new check
//     moves no other. When a node comes or goes, the checks that it shares with others move once; no interval between two
//     runs on a node gets longer than two intervals by that.
//   - Due moments lie on a grid of 20 ms (Grid). So the scheduler, the bus and the probers wake up once for everything that is
//     due in that time, which is cheaper than once for each job. A prober that starts many plugins at once has warm caches. In
//     an interval of 100 ms or more, 20 ms make no noticeable difference.
//   - Jobs are published up to 200 ms, or 500 ms on a single node, after they are due, if a node would otherwise get them one by one (Wake). That changes no
//     due moment.
//   - Windows of Take don't overlap and leave no gap: Take(a, b) and Take(b, c) together are Take(a, c).
//
// Cursor moves through time in such windows and knows what to do when the wall clock jumps. Own finds one node's jobs that
// no other scheduler publishes. Siblings and First decide which checks run outside their interval.
//
// The package never reads the clock, and does no input or output.
package plan
