// Package noise measures how often chance alone declares an outage, and how much later retries report a real one. Four clusters of real
// nodes run side by side, each in a network namespace of its own:
//
//	one      a single node, with agree 1
//	three    three nodes
//	blocked  three nodes, and the websites refuse every connection of one of them
//	twelve   three nodes and nine remote probers
//
// Each cluster has all checks twice: with the default retries, and with "retries: 0". A program without that key gets only the first set.
//
// # False outages
//
// Healthy websites fail one request in a hundred, independently of all others: some with a 502, and some by hanging. Their checks have an
// interval of 4 s and a timeout of 2 s. The requests in an interval are those of all nodes that reach the website, with confirmations and
// retries. A few more websites never fail. If one of them has an outage, the machine is too busy, and the run fails.
//
// # Real faults
//
// Meanwhile other websites break for good: they refuse connections, or accept them and never answer. Their checks have the default interval
// and timeout. Each has a recipient of its own, so no mail waits in a storm's pause. The faults are spread evenly over the time between two
// runs, in the same way for each set. The first failed try counts from its beginning, when its first packet reaches the website.
//
//	make bench-noise
//	make bench-noise SHORT=1           # only shows that everything works
//	make bench-noise COMMIT=9b88b22a   # or PROGRAM=path/to/dmonitor
//	make bench-noise TESTFLAGS="-run /blocked -checks 100 -window 10m -chance 0.02"
//
// It has the build tag "bench", and needs root. If it fails, the nodes' logs are in .cache/noise.
package noise
