// Package far tests and measures three real nodes on three continents, with 200 checks, a month of history and a cluster key; see rig.Far.
// The checked hosts and the mail server are near to all nodes.
//
// TestFar loses 1 % of the packets, and takes one cluster through the steps of its life. It demands of each step:
//
//   - People are notified of each outage, and of its end.
//   - Afterwards the cluster calms down: it sends at most twice as much as when it was idle, and every node says that all is OK.
//   - No connection between healthy nodes is dropped.
//   - Nobody gets an untrue mail, about dmonitor or about a check.
//
// While a node of the last release runs, it demands only the first. If it fails, the nodes' logs are in .cache/far.
//
// TestGroupFails has a cluster of its own, in which 15 hosts fail at once: three mails, the extent, and one press.
//
// TestSoak runs the example team, with 200 more checks and stand-ins for all that it names; they have no TLS, and flapping is off. In
// each round, hosts and a cron job fail, alerts fire, files are applied, and nodes restart and crash. The seed decides the order and the
// nodes, but not which packets are lost. One round warms the nodes up. The first node is never restarted, and is measured after that
// round and at the end. The package verdict judges the inboxes. The soak goes on after a finding, and lists all at the end. Its
// progress, the inboxes and the nodes' logs stay in .cache/soak.
//
//	make soak DURATION=90m SEED=7                   # it takes COMMIT and PROGRAM, too
//	make test-far
//	make test-far TESTFLAGS="-run TestFar/backup"   # one step
//	make test-far COMMIT=771d2f1b                   # or PROGRAM=path/to/dmonitor
//	make bench-far                                  # BenchmarkFar; it takes COMMIT and PROGRAM, too
//
// The tests have the build tag "far". They need root, and an idle machine: a node that waits for the processor misses pings.
package far
