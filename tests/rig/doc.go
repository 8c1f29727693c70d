// Package rig provides what the heavy tests and benchmarks need: dmonitor built from this tree, nodes as real `dmonitor run`
// processes on their own loopback addresses, a host that stops answering, a mail server, and a client without any NATS library.
// The nodes can be far apart, and have a history; see Far. Everything ends with the test.
package rig
